/** Shows stored objects in the version that the operator reads them in, as the API server would. */
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import type { ControllerSpec, DefinedKind } from '@k8sop/runtime/internal';
import type { KubeObject } from '@k8sop/runtime';
import { conversionFailureOf, convertedKinds } from '@k8sop/webhooks';
import { Converter } from '@k8sop/webhooks/tools';
import { groupKind, resourceName } from '../identity.ts';

export class OwnVersions {
  readonly #kinds: readonly DefinedKind[];
  readonly #converters: ReadonlyMap<string, Converter>;

  constructor(specs: readonly ControllerSpec[]) {
    this.#kinds = convertedKinds(specs);
    this.#converters = new Map(this.#kinds.map((kind) => [groupKind(kind), new Converter(kind)]));
  }

  /** Applies `up` and `down`. An object of a kind without them, or of a version that the kind no longer has, stays as it is. */
  convert(object: KubeObject, apiVersion?: string): KubeObject {
    const converter = this.#converters.get(groupKind(object));
    if (converter === undefined || !knows(converter, object.apiVersion)) return object;
    return converter.convert(object, apiVersion ?? converter.own.apiVersion);
  }

  /** Converts with the new `up` and `down`, but with the schemas of the installed CRD. Returns undefined where those lack a version. */
  withSchemasOf(crd: Crd): ((object: KubeObject, apiVersion: string) => KubeObject | undefined) | undefined {
    const kind = this.#kinds.find((one) => resourceName(one) === crd.metadata.name);
    const hasOwnVersion = crd.spec.versions.some(({ name }) => kind?.apiVersion.endsWith(`/${name}`));
    if (kind === undefined || !hasOwnVersion || crd.spec.conversion?.strategy !== 'Webhook') return undefined;
    const converter = new Converter({ ...kind, crd: () => ({ toJSON: () => crd }) });
    return (object, apiVersion) => {
      if (!knows(converter, object.apiVersion) || !knows(converter, apiVersion)) return undefined;
      const converted = converter.convert(object, apiVersion);
      return conversionFailureOf(converted) === undefined ? converted : undefined;
    };
  }
}

function knows({ versions }: Converter, apiVersion: string): boolean {
  return versions.some((version) => version.apiVersion === apiVersion);
}
