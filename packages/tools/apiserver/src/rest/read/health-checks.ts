/**
 * `/livez`, `/readyz` and `/healthz`, with the checks that clients of a kube-apiserver may wait for one by one. This
 * server has finished starting once it serves requests, so there is nothing left to wait for.
 */
import { type BodyReply, pageNotFound, textReply } from '../reply/api-reply.ts';

/** In the order in which a kube-apiserver starts. */
const startSteps = `
start-apiserver-admission-initializer generic-apiserver-start-informers priority-and-fairness-config-consumer
priority-and-fairness-filter storage-object-count-tracker-hook start-apiextensions-informers
start-apiextensions-controllers crd-informer-synced start-system-namespaces-controller
peer-endpoint-reconciler-controller start-cluster-authentication-info-controller
start-kube-apiserver-identity-lease-controller start-kube-apiserver-identity-lease-garbage-collector storage-readiness
start-legacy-token-tracking-controller start-service-ip-repair-controllers rbac/bootstrap-roles
scheduling/bootstrap-system-priority-classes priority-and-fairness-config-producer bootstrap-controller
start-kubernetes-service-cidr-controller start-kube-aggregator-informers apiservice-status-local-available-controller
apiservice-status-remote-available-controller apiservice-registration-controller apiservice-wait-for-first-sync
apiservice-discovery-controller kube-apiserver-autoregistration autoregister-completion apiservice-openapi-controller
apiservice-openapiv3-controller`
  .trim()
  .split(/\s+/)
  .map((name) => (name === 'autoregister-completion' ? name : `poststarthook/${name}`));

const alive = ['ping', 'log', 'loopback-serving-certificate', 'etcd', ...startSteps];
export const healthChecks: Readonly<Record<string, readonly string[]>> = {
  healthz: alive,
  livez: alive,
  readyz: ['ping', 'log', 'informer-sync', ...startSteps, 'shutdown'],
};

/** `root` is `livez`, `readyz` or `healthz`; `check` is the path below it. */
export function handleHealth(root: string, check: string, verbose: boolean): BodyReply {
  const names = healthChecks[root] ?? [];
  if (check !== '') return names.includes(check) ? textReply(200, 'ok') : pageNotFound();
  if (!verbose) return textReply(200, 'ok');
  const lines = names.map((name) => `[+]${name} ok\n`).join('');
  return textReply(200, `${lines}${root} check passed\n`);
}

export function healthPaths(): string[] {
  return Object.entries(healthChecks).flatMap(([root, names]) => [
    `/${root}`,
    ...names.map((name) => `/${root}/${name}`),
  ]);
}
