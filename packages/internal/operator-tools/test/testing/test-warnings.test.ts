import { ConfigMap, Namespace } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Operator } from '@k8sop/operator-core';
import { type OperatorTest, testOperator } from '@k8sop/operator-tools/testing';
import { TerminalError } from '@k8sop/runtime';
import { Type } from 'typebox';
import { describe, expect, it, vi } from 'vitest';

const spec = Type.Object({});
const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec });
const noJson = await new Response('<html>').json().catch((error: unknown) => error);
const badJson = await Promise.resolve('{')
  .then(JSON.parse)
  .catch((error: unknown) => error);
const badUrl = await Promise.resolve('no URL')
  .then((text) => new URL(text))
  .catch((error: unknown) => error);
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
    [badJson, []],
    [badUrl, []],
    [new Error('the database is down'), []],
    [new TerminalError('reserved'), []],
  ])('causes one warning only for a programming error: %s', async (error, warnings) => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    const operator = Operator.for(Site).reconcile(() => Promise.reject(error));
    await using t = await testOperator(operator, options);
    await t.apply(Site.manifest('a', { spec: {} }));
    await t.advance('1m');
    expect(warn.mock.calls).toEqual(warnings);
  });

  const sites = () => Operator.for(Site).reconcile(works);
  const handlers: Record<string, (handler: () => never) => ReturnType<typeof sites>> = {
    validator: (handler) => sites().validate(handler),
    mutator: (handler) => sites().mutate(ConfigMap, { on: ['CREATE'], failurePolicy: 'Ignore' }, handler),
    'map function': (handler) => sites().watches(ConfigMap, handler),
  };

  it.each(
    Object.entries(handlers).flatMap(([name, operator]) => [
      {
        name,
        operator,
        error: new TypeError(name),
        warnings: crashed(new RegExp(`crashed with TypeError .*${name}$`)),
      },
      { name, operator, error: new Error('the registry is down'), warnings: [] },
    ]),
  )('in a $name causes a warning only for a programming error: $error', async ({ operator, error, warnings }) => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    const handler = vi.fn<() => never>(() => {
      throw error;
    });
    await using t = await testOperator(operator(handler), options);
    await t.idle();
    await Promise.allSettled([t.apply(Site.manifest('a', { spec: {} })), t.apply(new ConfigMap('a'))]);
    await vi.waitFor(() => expect(handler).toHaveBeenCalled(), 30_000);
    await t.idle();
    expect(warn.mock.calls).toEqual(warnings);
  });

  it('causes no warning if the handler catches and logs the error', async () => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    const operator = Operator.for(Site).reconcile(async ({ log }) => log.error('bad URL', { err: new TypeError('x') }));
    await using t = await testOperator(operator, options);
    await t.apply(Site.manifest('a', { spec: {} }));
    await t.idle();
    expect(warn).not.toHaveBeenCalled();
  });
});

it.each([
  ['idle', (t: OperatorTest) => t.idle()],
  ['advance', (t: OperatorTest) => t.advance('1m')],
])('t.%s() warns with the log if a controller never started', async (field, wait) => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  const operator = Operator.for(Site).selector('', `spec.${field}=a`).reconcile(works);
  await using t = await testOperator(operator, { within: '2s' });
  const warning = [
    expect.stringMatching(`a controller has not started[^]*spec.${field}`),
    { code: 'K8SOP_NOT_STARTED' },
  ];
  await expect.poll(() => wait(t).then(() => warn.mock.calls)).toContainEqual(warning);
});

it("t.restart() replaces the webhooks' handlers with those of the new instance", async () => {
  let instances = 0;
  const operator = () => {
    const message = `denied by instance ${++instances}`;
    return Operator.for(Site)
      .reconcile(works)
      .validate(() => ({ message }));
  };
  await using t = await testOperator(operator, options);
  await t.restart();
  await expect(t.apply(Site.manifest('a', { spec: {} }))).rejects.toThrow('denied by instance 2');
});

describe('a deletion', () => {
  const sites = () => Operator.for(Site).reconcile(works).onDelete(works);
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
    ['no-cleanup', Operator.for(Site).reconcile(works).withFinalizer(), []],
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
