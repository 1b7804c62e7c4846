/** One version of a kind, and the plain conversions between the versions. */
import type { StructuralSchema, VersionContent, VersionConversion } from '@k8sop/builders/crd';
import type { KubeObject } from '@k8sop/runtime';

export type VersionedObject = KubeObject & VersionContent;

export interface Version extends VersionConversion {
  readonly name: string;
  readonly apiVersion: string;
  /** Of `{ spec, status }`. */
  readonly schema: StructuralSchema;
  readonly partial: StructuralSchema;
  /** The schema that the API server has. During a rollout or a rollback, that is another release's. */
  installedSchema(): StructuralSchema;
}

export interface Versions {
  /** The operator's version. */
  readonly own: Version;
  readonly versions: readonly Version[];
  call(content: VersionContent, from: Version, to: Version): VersionContent;
}
