/** Builds the served resources of a CustomResourceDefinition. */
import { conversionOf } from '../conversion/conversion-webhook.ts';
import { ConvertedCollection } from '../conversion/converted-collection.ts';
import type { ApiCore } from '../rest/api-core.ts';
import { inServedVersion, type ServedResource } from '../rest/resource/served-resource.ts';
import { compileCrd } from '../schema/crd-model.ts';
import type { KubeObject } from '../store/kube-object.ts';

/** One entry per served version, the most preferred first. */
export function serveCrd(core: ApiCore, crd: KubeObject): ServedResource[] {
  const compiled = compileCrd(crd);
  const qualifiedName = `${compiled.plural}.${compiled.group}`;
  const collection = core.store.collection(qualifiedName);
  const convert = conversionOf(core, crd);
  return compiled.versions
    .filter((version) => version.served)
    .map((version) => {
      const watched = new ConvertedCollection(core, collection, (object) => inServedVersion(served, object));
      const served: ServedResource = {
        info: version.info,
        groupVersion: `${compiled.group}/${version.name}`,
        qualifiedName,
        collection,
        storageVersion: `${compiled.group}/${compiled.storageVersion}`,
        rules: version.schema,
        get schema() {
          return version.schema.node;
        },
        custom: version,
        deprecation: version.deprecationWarning,
        view: undefined,
        conversion: convert && { convert, watched },
      };
      return served;
    });
}
