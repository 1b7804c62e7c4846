/** Status writes beside other writers of the same status, against the embedded API server. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ConsistentWriter } from '../src/write/consistent-writer.ts';
import { OwnWrites } from '../src/write/own-writes.ts';
import { SharedInformers } from '../src/cache/shared-informers.ts';
import { systemClock } from '../src/clock.ts';
import { Condition } from '../src/controller/status/condition.ts';
import { StatusWriter } from '../src/controller/status/status-writer.ts';
import { conditionsOf, type StoredCondition } from '../src/object/conditions.ts';
import type { KubeObject } from '../src/object/kube-object.ts';
import type { ResourceKind } from '../src/object/resource-kind.ts';
import { TestCluster } from './test-cluster.ts';

const { signal } = new AbortController();
const key = { namespace: 'default', name: 'shop' };
const fieldManager = 'sites.example.com';

interface Site extends KubeObject {
  readonly status?: {
    readonly url?: string;
    readonly size?: number;
    readonly usage?: Readonly<Record<string, number>>;
    readonly conditions?: readonly StoredCondition[];
  };
}

const siteKind: ResourceKind<Site> = {
  apiVersion: 'example.com/v1',
  kind: 'Site',
  plural: 'sites',
  namespaced: true,
};
const crdKind: ResourceKind = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  namespaced: false,
};

/** How the server merges the conditions of a Site. */
const mapList = { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['type'] };
const atomicList = { 'x-kubernetes-list-type': 'atomic' };

function crd(merge: object): KubeObject {
  const text = { type: 'string' };
  const required = ['type', 'status', 'reason', 'message', 'lastTransitionTime'];
  const properties = {
    ...Object.fromEntries(required.map((name) => [name, text])),
    observedGeneration: { type: 'integer' },
  };
  const conditions = { type: 'array', ...merge, items: { type: 'object', required, properties } };
  const usage = { type: 'object', additionalProperties: { type: 'integer' } };
  const size = { type: 'integer', minimum: 1 };
  const status = { type: 'object', properties: { url: text, size, usage, conditions } };
  const schema = { openAPIV3Schema: { type: 'object', properties: { status } } };
  const version = { name: 'v1', served: true, storage: true, subresources: { status: {} }, schema };
  const names = { plural: 'sites', singular: 'site', kind: 'Site', listKind: 'SiteList' };
  const spec = { group: 'example.com', scope: 'Namespaced', names, versions: [version] };
  return {
    apiVersion: crdKind.apiVersion,
    kind: crdKind.kind,
    metadata: { name: 'sites.example.com' },
    spec,
  } as KubeObject;
}

function condition(type: string, status: 'True' | 'False'): StoredCondition {
  return { type, status, reason: 'Checked', message: '', lastTransitionTime: '2026-01-01T00:00:00Z' };
}

describe('StatusWriter', () => {
  let cluster: TestCluster;
  let informers: SharedInformers;
  let taken: string[];

  beforeEach(async () => {
    taken = [];
    cluster = await TestCluster.start({ controllers: 'none' });
    informers = new SharedInformers({ client: cluster.client, ownManagers: new Set([fieldManager]) });
  });

  afterEach(async () => {
    await informers[Symbol.asyncDispose]();
    await cluster[Symbol.asyncDispose]();
  });

  const site = async (merge: object = mapList): Promise<void> => {
    await cluster.client.create(crdKind, crd(merge), { signal });
    const { apiVersion, kind } = siteKind;
    await cluster.client.create(siteKind, { apiVersion, kind, metadata: key }, { signal });
  };
  const live = async (): Promise<Site> => (await cluster.client.get(siteKind, key, { signal })) as Site;
  const states = async (): Promise<Readonly<Record<string, string>>> => {
    const { status } = await live();
    return Object.fromEntries((status?.conditions ?? []).map(({ type, status: state }) => [type, state]));
  };
  /** The status writer of a reconcile of `object`. */
  const reconcile = (object: Site): StatusWriter<Site> =>
    new StatusWriter({
      writer: new ConsistentWriter({
        client: cluster.client,
        informers,
        ownWrites: new OwnWrites({ clock: systemClock }),
      }),
      clock: systemClock,
      kind: siteKind,
      object,
      exists: () => Promise.resolve(true),
      fieldManager,
      write: { controller: 'site', signal },
      onTaken: (conflicts) => taken.push(...conflicts.map(({ field, manager }) => `${field} of ${manager}`)),
    });
  /** Another controller applies its whole part of the status. */
  const other = async (status: Site['status'] & object): Promise<void> => {
    const { apiVersion, kind } = siteKind;
    const options = { signal, fieldManager: 'other', subresource: 'status', force: true };
    await cluster.client.apply(siteKind, { apiVersion, kind, metadata: key, status }, options);
  };

  it('does not restore a field that was removed during the reconcile', async () => {
    await site();
    await reconcile(await live()).setStatus({ url: 'old', size: 1 });
    const writer = reconcile(await live());
    await cluster.client.mergePatch(siteKind, key, { status: { url: null } }, { signal, subresource: 'status' });
    await writer.setConditions([Condition.ready(true, 'Up')]);
    expect(Object.keys(Object((await live()).status)).toSorted()).toEqual(['conditions', 'size']);
  });

  it('does not restore a condition that the reconcile has changed, when the status is a copy of the old one', async () => {
    await site();
    await reconcile(await live()).setConditions([Condition.ready(true, 'Up')]);
    const before = await live();
    const writer = reconcile(before);
    await writer.setConditions([Condition.ready(false, 'Down')]);
    await writer.setStatus({ ...before.status, url: 'new' });
    expect(await states()).toEqual({ Ready: 'False' });
  });

  describe('conditions of other field managers', () => {
    it('keep their observedGeneration when the status is a copy of the old one', async () => {
      await site();
      await other({ conditions: [{ ...condition('Ready', 'True'), observedGeneration: 0 }] });
      const before = await live();
      await reconcile(before).setStatus({ ...before.status, url: 'new' });
      expect((await live()).status).toEqual({ ...before.status, url: 'new' });
    });

    it('stay in an atomic list, also if they were added during the reconcile', async () => {
      await site(atomicList);
      const writer = reconcile(await live());
      await other({ conditions: [condition('Approved', 'True')] });
      await writer.setConditions([Condition.ready(true, 'Up')]);
      await other({ conditions: [...conditionsOf(await live()), condition('Dns', 'True')] });
      await writer.setConditions([Condition.available(true, 'Up')]);
      expect(await states()).toEqual({ Approved: 'True', Ready: 'True', Dns: 'True', Available: 'True' });
    });

    it('keep a change made during the reconcile', async () => {
      await site();
      await other({ conditions: [condition('CertIssued', 'False')] });
      const before = await live();
      await other({ conditions: [condition('CertIssued', 'True')] });
      await reconcile(before).setConditions([Condition.ready(true, 'Fine')]);
      expect(await states()).toEqual({ CertIssued: 'True', Ready: 'True' });
    });

    it('can still be removed by their manager after we set other conditions', async () => {
      await site();
      await other({ conditions: [condition('CertIssued', 'True')] });
      await reconcile(await live()).setConditions([Condition.ready(true, 'Fine')]);
      await reconcile(await live()).setStatus({ url: 'https://shop' });
      await other({});
      expect(await states()).toEqual({ Ready: 'True' });
    });

    it('are taken over when the reconcile sets them itself', async () => {
      await site();
      await other({ conditions: [condition('Ready', 'False')] });
      await reconcile(await live()).setConditions([Condition.ready(true, 'Fine')]);
      expect(await states()).toEqual({ Ready: 'True' });
      expect(taken).toContain('.status.conditions[type="Ready"].status of other');
    });
  });

  describe('status set by earlier reconciles', () => {
    it('is kept when a reconcile sets one condition', async () => {
      await site();
      const first = reconcile(await live());
      await first.setStatus({ url: 'https://shop', conditions: [Condition.available(true, 'Fine')] });
      await reconcile(await live()).setConditions([Condition.ready(true, 'Fine')]);
      expect(await states()).toEqual({ Available: 'True', Ready: 'True' });
      expect((await live()).status?.url).toBe('https://shop');
    });

    it('is not reverted if another client changed it during the reconcile', async () => {
      await site();
      await reconcile(await live()).setStatus({ url: 'https://shop', conditions: [Condition.available(true, 'Fine')] });
      const before = await live();
      await other({ url: 'https://moved', conditions: [condition('Available', 'False')] });
      await reconcile(before).setConditions([Condition.ready(true, 'Fine')]);
      expect(await states()).toEqual({ Available: 'False', Ready: 'True' });
      expect((await live()).status?.url).toBe('https://moved');
    });

    it('does not adopt sibling fields of other managers', async () => {
      await site();
      await reconcile(await live()).setStatus({ usage: { cpu: 1 } });
      await other({ usage: { disk: 1 } });
      await reconcile(await live()).setConditions([Condition.ready(true, 'Fine')]);
      await other({});
      expect((await live()).status?.usage).toEqual({ cpu: 1 });
    });
  });

  it('an atomic conditions list keeps the conditions of other managers', async () => {
    await site(atomicList);
    await other({ conditions: [condition('CertIssued', 'True')] });
    const first = reconcile(await live());
    await Promise.all([
      first.setConditions([Condition.ready(true, 'Fine')]),
      first.setConditions([Condition.available(true, 'Fine')]),
    ]);
    expect(await states()).toEqual({ CertIssued: 'True', Ready: 'True', Available: 'True' });
    await reconcile(await live()).setConditions([Condition.ready(false, 'Broken')]);
    expect(await states()).toEqual({ CertIssued: 'True', Ready: 'False', Available: 'True' });
    expect(taken).toEqual([]);
  });

  it('does not resend a rejected status, so that a condition can report the error', async () => {
    await site();
    await reconcile(await live()).setStatus({ url: 'https://shop', size: 2 });
    const next = reconcile(await live());
    await expect(next.setStatus({ size: 0 })).rejects.toMatchObject({ code: 422 });
    await expect(next.setConditions([{ ...Condition.ready(false, 'Refused'), type: 7 as never }])).rejects.toThrow(
      'expected string',
    );
    await next.setConditions([Condition.available(false, 'Refused')]);
    expect((await live()).status).toMatchObject({ url: 'https://shop', size: 2 });
    expect(await states()).toEqual({ Available: 'False' });
  });
});
