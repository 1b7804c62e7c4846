/** The input of a plan: copied objects, and a record of what the copy covers. */
import type { KubeObject } from '@k8sop/runtime';

/** The result of reading one kind. */
export interface Coverage {
  /** Such as `Deployment.apps`. */
  readonly kind: string;
  /** Empty: all namespaces. */
  readonly namespaces: readonly string[];
  /** Empty: all names. */
  readonly names: readonly string[];
  /** `absent`: the cluster does not serve the kind. */
  readonly result: 'copied' | 'absent' | 'forbidden';
}

/** The copied objects of a cluster, and a record of what the copy covers. Only for k8sop's own packages. */
export interface Snapshot {
  /** Such as `cluster prod`, or a path. */
  readonly source: string;
  readonly objects: readonly KubeObject[];
  /** Undefined for the output of kubectl, which does not record what was requested. */
  readonly coverage: readonly Coverage[] | undefined;
  /** Such as `v1.34.3`, if it is known. */
  readonly serverVersion?: string | undefined;
}

export interface SecretObject extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
  readonly stringData?: Readonly<Record<string, string>>;
}

/** On a Secret in a snapshot file: the keys of its data, separated by commas. */
const omittedKeysAnnotation = 'k8sop.dev/omitted-data';
/** `kubectl apply` keeps a second copy of the data in this annotation. */
export const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration';
/** Handlers read this string in place of each omitted value. */
export const omittedValue = 'omitted-from-the-k8sop-snapshot';

export function isSecret(object: KubeObject): object is SecretObject {
  return object.kind === 'Secret' && object.apiVersion === 'v1';
}

export function withoutSecretData(object: KubeObject): KubeObject {
  if (!isSecret(object)) return object;
  const { data = {}, stringData = {}, metadata, ...rest } = object;
  const { [lastAppliedAnnotation]: _, ...annotations } = metadata.annotations ?? {};
  const keys = Object.keys({ ...data, ...stringData }).join();
  return { ...rest, metadata: { ...metadata, annotations: { [omittedKeysAnnotation]: keys, ...annotations } } };
}

export function lacksSecretData(object: KubeObject): boolean {
  return isSecret(object) && (object.metadata.annotations?.[omittedKeysAnnotation] ?? '') !== '';
}

/** Gives a Secret without data its keys back, each with `omittedValue`. */
export function withPlaceholders<T extends KubeObject>(object: T): T {
  const { [omittedKeysAnnotation]: keys, ...annotations } = object.metadata.annotations ?? {};
  if (keys === undefined || !isSecret(object)) return object;
  const placeholder = Buffer.from(omittedValue).toString('base64');
  const data = Object.fromEntries(keys.split(',').map((key) => [key, placeholder]));
  const { annotations: _, ...metadata } = object.metadata;
  return {
    ...object,
    metadata: Object.keys(annotations).length === 0 ? metadata : { ...metadata, annotations },
    ...(keys === '' ? {} : { data }),
  };
}
