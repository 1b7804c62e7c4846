import { Namespace } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Operator } from '@k8sop/operator-core';
import { testOperator } from '@k8sop/operator-tools/testing';
import { TerminalError } from '@k8sop/runtime';
import { Type } from 'typebox';
import { describe, expect, it, vi } from 'vitest';

const spec = Type.Object({});
const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec });
const noJson = await new Response('<html>').json().catch((error: unknown) => error);
const works = async (): Promise<void> => {};
const options = { within: '30s' } as const;

describe('a handler that throws', () => {
  const crashed = (message: RegExp) => [[expect.stringMatching(message), { code: 'K8SOP_HANDLER_CRASHED' }]];

  it.each([
    [new TypeError('db://app:hunter2@db'), crashed(/^\.reconcile\(\) of Site .* TypeError at .*app:\*\*\*@db$/)],
    ['oops', crashed(/the string "oops"/)],
    [new TypeError('fetch failed'), []],
    [new TypeError('terminated'), []],
    [noJson, []],
    [new Error('the database is down'), []],
    [new TerminalError('reserved'), []],
  ])('causes one warning only for a programming error: %s', async (error, warnings) => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    const operator = new Operator(Site).reconcile(() => Promise.reject(error));
    await using t = await testOperator(operator, options);
    await t.apply(Site.manifest('a', { spec: {} }));
    await t.advance('1m');
    expect(warn.mock.calls).toEqual(warnings);
  });

  it('causes no warning if the handler catches and logs the error', async () => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    const operator = new Operator(Site).reconcile(async ({ log }) => log.error('bad URL', { err: new TypeError('x') }));
    await using t = await testOperator(operator, options);
    await t.apply(Site.manifest('a', { spec: {} }));
    await t.idle();
    expect(warn).not.toHaveBeenCalled();
  });
});

describe('a deletion', () => {
  const sites = () => new Operator(Site).reconcile(works).onDelete(works);
  const skipped = [[expect.stringContaining('.onDelete() never ran'), { code: 'K8SOP_CLEANUP_SKIPPED' }]];

  it.each([
    ['all', sites(), skipped],
    ['own-label', sites().selector('class=a'), skipped],
    ['own-field', sites().selector('class', 'metadata.namespace=shop'), skipped],
    ['own-namespace-label', sites().namespaceSelector('team=a'), skipped],
    ['other-label', sites().selector('class=b'), []],
    ['other-field', sites().selector('class', 'metadata.namespace!=shop'), []],
    ['other-namespace', sites().namespaces('default'), []],
    ['other-namespace-label', sites().namespaceSelector('team=b'), []],
    ['no-cleanup', new Operator(Site).reconcile(works).withFinalizer(), []],
  ])('before the finalizer warns only if an onDelete selects the object: %s', async (name, operator, warnings) => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    await using t = await testOperator(operator, options);
    t.api.deny('operator', [{ verbs: ['patch'], resources: ['sites.example.com'] }]);
    await t.apply(new Namespace('shop').label('team', 'a'));
    await t.apply(Site.manifest(name, { metadata: { namespace: 'shop', labels: { class: 'a' } }, spec: {} }));
    await t.delete(Site, name, { namespace: 'shop' });
    expect(warn.mock.calls).toEqual(warnings);
  });

  it('after t.idle() does not warn, nor does a second one', async () => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    await using t = await testOperator(sites(), options);
    await t.apply(Site.manifest('a', { spec: {} }));
    await t.idle();
    await t.delete(Site, 'a');
    await t.untilGone(Site, 'a');
    await t.delete(Site, 'a');
    expect(warn).not.toHaveBeenCalled();
  });
});
