import { type LogFields, type Logger } from '@k8sop/operator';
import { WebApp, webApps } from '@k8sop/operator-core/test-support';
import { silentLogger } from '@k8sop/runtime/internal';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

// Invariant `redacted-error`.
it("gives a logger of the author's own the redacted error", async () => {
  const logged = Promise.withResolvers<LogFields | undefined>();
  const logger: Logger = { ...silentLogger, error: (_, fields) => logged.resolve(fields), child: () => logger };
  const error = Object.assign(new Error('db://app:hunter2@db rejected the input'), { details: [{ value: 'hunter2' }] });
  await using t = await testOperator(webApps(async (ctx) => ctx.log.error('rejected', { err: error })).logger(logger));
  await t.apply(WebApp.manifest('shop', { spec: { image: 'shop:1', replicas: 1 } }));
  const err = (await logged.promise)?.['err'] as Error;
  expect([err.message, JSON.stringify(err)]).toEqual(['db://app:***@db rejected the input', '{"omitted":"details"}']);
});
