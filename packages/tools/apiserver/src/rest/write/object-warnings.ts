/**
 * Warnings about objects that are valid but probably unintended. Kubernetes returns them per kind, after validation.
 */
import { isUnqualifiedFinalizer } from '../../schema/object-meta-validation.ts';
import { unrecognizedFormats } from '../../schema/unrecognized-formats.ts';
import type { KubeObject } from '../../store/kube-object.ts';
import { objectAt, textAt } from '../../store/read-member.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { podWarnings } from './pod-warnings.ts';
import { serviceWarnings } from './service-warnings.ts';

/** @param old The stored object in an update. */
export function objectWarnings(
  served: Pick<ServedResource, 'qualifiedName' | 'custom'>,
  next: KubeObject,
  old?: KubeObject,
): string[] {
  if (served.custom !== undefined) return finalizerWarnings(next, old);
  if (served.qualifiedName === 'services') return serviceWarnings(next);
  if (served.qualifiedName === 'secrets') return keyPairWarnings(next);
  if (served.qualifiedName === 'ingresses.networking.k8s.io') return old === undefined ? classWarnings(next) : [];
  if (served.qualifiedName === 'customresourcedefinitions.apiextensions.k8s.io') return formatWarnings(next, old);
  const isKnown = old !== undefined && (served.qualifiedName === 'pods' || isSameGeneration(next, old));
  return isKnown ? [] : podWarnings(served.qualifiedName, next);
}

function isSameGeneration({ metadata }: KubeObject, old: KubeObject): boolean {
  return metadata.generation === old.metadata.generation;
}

/** Kubernetes uses the wording of Go's TLS library, and only the first problem. */
function keyPairWarnings(secret: KubeObject): string[] {
  if (secret['type'] !== 'kubernetes.io/tls') return [];
  const data = objectAt(secret, 'data');
  const isMissing = (key: string): boolean => !pemBlock.test(Buffer.from(textAt(data, key), 'base64').toString());
  if (isMissing('tls.crt')) return ['tls: failed to find any PEM data in certificate input'];
  return isMissing('tls.key') ? ['tls: failed to find any PEM data in key input'] : [];
}

const pemBlock = /^-----BEGIN (.+)-----\s[^]*\n-----END \1-----/m;

function classWarnings(ingress: KubeObject): string[] {
  const name = 'kubernetes.io/ingress.class';
  const isOld = ingress.metadata.annotations?.[name] !== undefined;
  if (!isOld || objectAt(ingress, 'spec')['ingressClassName'] !== undefined) return [];
  return [`annotation "${name}" is deprecated, please use 'spec.ingressClassName' instead`];
}

function formatWarnings(next: KubeObject, old: KubeObject | undefined): string[] {
  const known = new Set(old === undefined ? [] : unrecognizedFormats(old));
  const added = unrecognizedFormats(next).filter((format) => !known.has(format));
  return added.map((format) => `unrecognized format ${JSON.stringify(format)}`);
}

/** Warnings about the finalizers that this write adds. */
function finalizerWarnings(next: KubeObject, old: KubeObject | undefined): string[] {
  const known = new Set(old?.metadata.finalizers);
  const added = new Set(next.metadata.finalizers?.filter((name) => !known.has(name) && isUnqualifiedFinalizer(name)));
  return [...added]
    .toSorted()
    .map(
      (name) =>
        `metadata.finalizers: ${JSON.stringify(name)}: prefer a domain-qualified finalizer name including a path (/) to avoid accidental conflicts with other finalizer writers`,
    );
}
