/**
 * A merge can leave an environment variable or a volume with two sources, or a probe with two handlers. The API server rejects a manifest with
 * two such sources or handlers.
 */
import { isObject } from '../is-object.ts';
import { definitionOf } from '../schema/definitions.ts';

const variableSources = ['configMapKeyRef', 'fieldRef', 'resourceFieldRef', 'secretKeyRef'];
const actions = ['exec', 'grpc', 'httpGet', 'tcpSocket'];

/** Whether `value`, or anything nested in it, sets two mutually exclusive fields. */
export function hasTwoSources(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasTwoSources);
  if (!isObject(value)) return false;
  const fields = Object.keys(value).filter((key) => key !== 'name' && value[key]);
  const volumeSources = fields.filter((key) => 'name' in value && definitionOf('@core.Volume')?.fields.has(key));
  const choices = [['value', 'valueFrom'], variableSources, actions, volumeSources];
  const hasTwo = (choice: readonly string[]): boolean => choice.filter((key) => fields.includes(key)).length > 1;
  return choices.some(hasTwo) || Object.values(value).some(hasTwoSources);
}
