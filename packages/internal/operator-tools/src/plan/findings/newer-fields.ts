/**
 * Fields of built-in kinds that the embedded API server does not know, because the cluster is newer. The copy drops or rejects them,
 * so the plan cannot predict a write that sets or removes one.
 */
import type { KubeObject as Manifest } from '@k8sop/builders';
import { kubernetesMinor, unknownFields } from '@k8sop/builders/internal/schema';
import type { ControllerSpec } from '@k8sop/runtime/internal';
import type { KubeObject } from '@k8sop/runtime';
import type { WriteRequest } from '../input/server-dry-run.ts';
import type { Snapshot } from '../input/snapshot.ts';
import { type Finding, note, subjectOf } from '../plan.ts';

const notKnown = `which Kubernetes ${kubernetesMinor}, the version that the plan simulates, does not have`;

/** One finding for each such field that a field manager of the operator owns. */
export function ownedNewerFields(objects: readonly KubeObject[], specs: readonly ControllerSpec[]): readonly Finding[] {
  const managers = specs.flatMap(({ fieldManager, earlier }) => [fieldManager, ...(earlier?.fieldManagers ?? [])]);
  const isOwn = (manager = ''): boolean => managers.some((own) => manager === own || manager.startsWith(`${own}/`));
  return objects.flatMap((object) => {
    const entries = (object.metadata.managedFields ?? []).filter(({ manager }) => isOwn(manager));
    if (entries.length === 0) return [];
    return unknownFields(object as Manifest)
      .filter(({ path }) => entries.some(({ fieldsV1 }) => owns(fieldsV1, object, path.match(/[^.[\]]+/g) ?? [])))
      .map(({ path }) => note('unknown', `the operator owns ${path}, ${notKnown}`, subjectOf(object)));
  });
}

type FieldTest = (path: string) => boolean;

/** Whether the cluster may have a field that the embedded API server lacks. Otherwise the field is misspelled, and the copy is right. */
export function newerFieldTest({ serverVersion = '', objects }: Snapshot): FieldTest {
  const minorOf = (version: string): number => Number(version.split('.')[1]);
  if (minorOf(serverVersion) > minorOf(kubernetesMinor)) return () => true;
  // Kinds share types at different paths, such as the spec of a pod.
  const nameOf = (path: string): string | undefined => path.split('.').at(-1);
  let stored: ReadonlySet<string | undefined> | undefined;
  return (path) => {
    stored ??= new Set(objects.flatMap((object) => unknownFields(object as Manifest)).map((one) => nameOf(one.path)));
    return stored.has(nameOf(path));
  };
}

/** One reason for each such field that `request` sets or removes. */
export function writtenNewerFields(request: WriteRequest, isNewer: FieldTest): readonly string[] {
  const { apiVersion, kind } = request.kind;
  return contentsOf(request)
    .flatMap((content) => unknownFields({ ...(content as Manifest), apiVersion, kind }))
    .filter(({ path }) => isNewer(path))
    .map(({ path }) => `sets ${path} of a ${kind}, ${notKnown}; check the spelling, or upgrade k8sop`);
}

/** The partial objects that a request writes. */
function contentsOf({ verb, args: [target, patch], options }: WriteRequest): readonly unknown[] {
  // Other subresources, such as an eviction, have their own kinds.
  const { subresource = 'status' } = options as { readonly subresource?: string };
  if (verb === 'delete' || !['status', 'resize', 'ephemeralcontainers'].includes(subresource)) return [];
  if (verb !== 'jsonPatch') return [verb === 'mergePatch' ? patch : target];
  const operations = patch as readonly { readonly path: string; readonly value?: unknown }[];
  return operations.map(({ path, value }) => path.split('/').slice(1).reduceRight(nestBelow, value));
}

function nestBelow(value: unknown, step: string): unknown {
  if (step === '-') return [value];
  return /^\d{1,4}$/.test(step) ? Object.assign([], { [step]: value }) : { [step]: value };
}

/** Whether `fields`, a node of managedFields for `value`, covers the path. A node without members stands for an atomic value. */
function owns(fields: unknown, value: unknown, [step, ...rest]: readonly string[]): boolean {
  if (fields === undefined) return false;
  const members = Object.entries(fields as object);
  if (step === undefined || members.length === 0) return true;
  const inner = memberOf(value, step);
  const member = members.find(([name]) => name === `f:${step}` || isKeyOf(inner, name));
  return owns(member?.[1], inner, rest);
}

function isKeyOf(item: unknown, member: string): boolean {
  if (!member.startsWith('k:')) return false;
  const keys = Object.entries(JSON.parse(member.slice(2)) as object);
  return keys.every(([name, key]) => (memberOf(item, name) ?? key) === key);
}

function memberOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}
