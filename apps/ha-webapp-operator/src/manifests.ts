/**
 * Everything that `kubectl apply` needs to run the operator in high availability.
 *
 * The README describes how to apply it. Two things come from outside: the image, built with the Containerfile, and the Secret
 * `webapp-operator-tls` with `tls.crt`, `tls.key` and `ca.crt`, whose certificate names every pod: see `certificateNames`.
 */
import type { Manifests } from '@k8sop/builders';
import { operatorName as name, peerServiceName } from './names.ts';
import { operator } from './operator.ts';

const replicas = 3;

export const stack: Manifests = await operator.manifests({
  replicas,
  image: 'registry.example.com/ha-webapp-operator:1.0.0',
});

/** Names that this stack references but does not contain. */
export const external: readonly string[] = [`Secret/${name}-tls`];

/** The names that the certificate in the Secret needs: each pod's stable DNS name. One certificate may carry all, or a wildcard. */
export const certificateNames: readonly string[] = Array.from(
  { length: replicas },
  (_, ordinal) => `${name}-${ordinal}.${peerServiceName}.${name}.svc.cluster.local`,
);
