/**
 * The message of the `Degraded` condition, which all controllers of an object share: one line for each controller that fails. Pure.
 *
 *     controller dns.sites.example.com: the zone is unknown
 *     controller web.sites.example.com [shard=a]: the image is missing
 *
 * The selector lets other controllers drop the line once the object has moved away. A controller without a name that fails alone
 * writes only its error, and so did every controller in the first releases.
 */
import type { KubeObject } from '../../object/kube-object.ts';
import type { FieldSet } from '../../write/field-set.ts';
import { type ControllerSpec, controllerName } from '../contract/controller-spec.ts';
import { matchesSelection } from '../finalizers/own-finalizers.ts';

const linePattern = /^controller (\S+?)(?: \[(.*?)\])?: /;

/** `message` with `failure` as this controller's line, or without its line. Empty when no controller fails. */
export function degradedMessage(
  message: string,
  failure: string | undefined,
  { spec, object }: { readonly spec: ControllerSpec; readonly object: KubeObject },
): string {
  const { name, fieldManager, labelSelector, earlier } = spec;
  const unnamed = controllerName(spec.kind);
  const ownNames = [name, fieldManager, ...(earlier?.fieldManagers ?? [])];
  const author = name === unnamed ? name : (managerOfMessage(object) ?? unnamed);
  const before = message.split('\n').filter((line) => line !== '');
  const others = before
    .map((line) => (namesController(line) ? line : `controller ${author}: ${line}`))
    .filter((line) => !ownNames.includes(linePattern.exec(line)?.[1] ?? ''));
  const selector = labelSelector === undefined ? '' : ` [${labelSelector}]`;
  const own = failure === undefined ? [] : [`controller ${name}${selector}: ${failure}`];
  const lines = [...others, ...own].filter((line) =>
    matchesSelection(linePattern.exec(line)?.[2] ?? '', object.metadata.labels ?? {}),
  );
  if (failure === undefined && lines.length === before.length) return message;
  const isAlone = name === unnamed && lines.length === 1 && lines[0] === own[0];
  return isAlone && failure !== undefined && !namesController(failure) ? failure : lines.sort().join('\n');
}

/** Whether `message` records which controllers wrote it. Otherwise only `managedFields` does. */
export function namesController(message: string): boolean {
  return linePattern.test(message);
}

function managerOfMessage({ metadata }: KubeObject): string | undefined {
  return metadata.managedFields?.find(({ fieldsV1 }) => {
    const conditions = (fieldsV1 as FieldSet | undefined)?.['f:status']?.['f:conditions'];
    // A list that the server replaces as a whole has no items here.
    return conditions !== undefined && (conditions['k:{"type":"Degraded"}']?.['f:message'] ?? isLeaf(conditions));
  })?.manager;
}

function isLeaf(node: FieldSet): boolean {
  return Object.keys(node).length === 0;
}
