/** Tracing hooks as a subscriber sees them. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ConsistentWriter } from '../src/write/consistent-writer.ts';
import { OwnWrites } from '../src/write/own-writes.ts';
import { SharedInformers } from '../src/cache/shared-informers.ts';
import { systemClock } from '../src/clock.ts';
import { configMap, configMapKind, TestCluster, until } from './test-cluster.ts';

const { signal } = new AbortController();

describe('tracing channels', () => {
  it('publish lists, watches, applies and deletes with their resource', async () => {
    await using cluster = await TestCluster.start({ controllers: 'none' });
    await using informers = new SharedInformers({ client: cluster.client });
    const writer = new ConsistentWriter({
      client: cluster.client,
      informers,
      ownWrites: new OwnWrites({ clock: systemClock }),
    });
    const published: unknown[] = [];
    const note = (message: unknown, name: string | symbol): void => void published.push([name, message]);
    const channels = ['list', 'watch', 'apply', 'delete'].map((name) => `tracing:k8sop:${name}:start`);
    for (const channel of channels) {
      subscribe(channel, note);
    }
    const { informer } = informers.acquire({ kind: configMapKind, namespaces: ['default'] });
    await informer.waitForSync({ signal });
    await until(() => published.length === 2);
    const request = { kind: configMapKind, desired: configMap('a'), fieldManager: 'm', controller: 'c', signal };
    await writer.apply(request);
    await writer.delete(configMapKind, { namespace: 'default', name: 'a' }, request);
    for (const channel of channels) {
      unsubscribe(channel, note);
    }
    expect(published).toMatchObject([
      ['tracing:k8sop:list:start', { resource: 'configmaps', namespace: 'default' }],
      ['tracing:k8sop:watch:start', { resource: 'configmaps', namespace: 'default' }],
      ['tracing:k8sop:apply:start', { controller: 'c', resource: 'configmaps', namespace: 'default', name: 'a' }],
      ['tracing:k8sop:delete:start', { controller: 'c', kind: 'ConfigMap', namespace: 'default', name: 'a' }],
    ]);
  });

  it("publish no data of a Secret, and leave the caller's result whole", async () => {
    await using cluster = await TestCluster.start({ controllers: 'none' });
    await using informers = new SharedInformers({ client: cluster.client });
    const ownWrites = new OwnWrites({ clock: systemClock });
    const writer = new ConsistentWriter({ client: cluster.client, informers, ownWrites });
    const published: string[] = [];
    const note = (fields: unknown): void => void published.push(JSON.stringify(fields));
    const channels = ['list', 'apply', 'delete'].map((name) => `tracing:k8sop:${name}:asyncEnd`);
    for (const channel of channels) subscribe(channel, note);
    onTestFinished(() => {
      for (const channel of channels) unsubscribe(channel, note);
    });

    const kind = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
    const key = { namespace: 'default', name: 'db' };
    const data = { password: btoa('not-a-password') };
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ data }) };
    const metadata = { ...key, annotations, finalizers: ['example.com/hold'] };
    const desired = { apiVersion: 'v1', kind: 'Secret', metadata, data };
    const request = { kind, desired, fieldManager: 'm', controller: 'c', signal };
    expect(await writer.apply(request)).toMatchObject({ object: { data } });
    await informers.acquire({ kind, metadataOnly: false }).informer.waitForSync({ signal });
    expect(await writer.delete(kind, key, request)).toMatchObject({ object: { data } });

    expect(published).toHaveLength(3);
    expect(published.join()).toContain('"outcome":"created"');
    expect(published.join()).not.toContain(data.password);
  });
});
