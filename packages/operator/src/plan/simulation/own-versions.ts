/** Shows stored objects in the version that the operator reads them in, as the API server would. */
import type { ControllerSpec, KubeObject } from '@k8sop/runtime';
import { Converter } from '../../webhooks/conversion/converter.ts';
import { convertedKinds } from '../../webhooks/webhook-needs.ts';
import { groupKind } from '../identity.ts';

export class OwnVersions {
  readonly #converters: ReadonlyMap<string, Converter>;

  constructor(specs: readonly ControllerSpec[]) {
    this.#converters = new Map(convertedKinds(specs).map((kind) => [groupKind(kind), new Converter(kind)]));
  }

  /** Applies `up` and `down`. An object of a kind without them, or of a version that the kind no longer has, stays as it is. */
  convert(object: KubeObject): KubeObject {
    const converter = this.#converters.get(groupKind(object));
    const isKnown = converter?.versions.some(({ apiVersion }) => apiVersion === object.apiVersion) === true;
    return isKnown ? converter.convert(object, converter.own.apiVersion) : object;
  }
}
