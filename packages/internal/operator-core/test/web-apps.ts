/** The common setup of controller tests: a cluster with the WebApp CRD, and an operator for it. */
import { Operator } from '@k8sop/operator-core';
import type { Handler } from '@k8sop/runtime';
import { WebApp } from './fixtures/web-app.ts';
import { paths, TestCluster } from '../../../tools/apiserver/test/harness/test-cluster.ts';

/** A new cluster with the CRD of the WebApp. */
export async function startWithWebApps(): Promise<TestCluster> {
  const cluster = await TestCluster.start();
  await cluster.create(paths.crds, WebApp.crd().toJSON());
  return cluster;
}

/** An operator of the WebApp that reconciles with `handler`, without process settings, as a `Manager` needs it. */
export function managedWebApps(handler: Handler<typeof WebApp>): Operator<typeof WebApp, never> {
  return Operator.for(WebApp).reconcile(handler);
}

/** The same with probes on a free port. */
export function webApps(handler: Handler<typeof WebApp>): Operator<typeof WebApp, never> {
  return managedWebApps(handler).probes({ port: 0, host: '127.0.0.1' });
}
