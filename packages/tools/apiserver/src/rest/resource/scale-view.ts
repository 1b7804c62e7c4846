/** How the replicas of a resource are shown through `/scale`. */
import { builtinScalePaths, scaleOf } from '../../projection/scale.ts';
import { selectorText } from '../../projection/selector-text.ts';
import { objectAt } from '../../store/read-member.ts';
import type { ScalePaths } from '../../schema/validate-custom-resource.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import type { ServedResource } from './served-resource.ts';

export function scalePaths(served: ServedResource): ScalePaths {
  return served.custom?.scale ?? builtinScalePaths;
}

/** The object as `autoscaling/v1 Scale`. */
export function scaleView(served: ServedResource, object: KubeObject): JsonObject {
  const selector = served.custom === undefined ? selectorText(objectAt(object, 'spec')['selector']) : undefined;
  return scaleOf(object, scalePaths(served), selector);
}
