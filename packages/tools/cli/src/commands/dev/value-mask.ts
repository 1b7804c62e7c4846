/**
 * Decides which values `k8sop dev` may print. It lives as long as the command, so it also knows the Secrets that were deleted, or that
 * an earlier process of the operator has read.
 *
 * Errors, conditions and log lines keep a value of fewer than 8 characters, which is as likely a name, and a value that no Secret holds yet.
 */
import type { KubeObject } from '@k8sop/builders';
import { maskedFields, maskedValue, SecretMask } from '@k8sop/operator/internal/plan';
import type { FieldChange } from '@k8sop/runtime/internal';
import type { WrittenObject } from './change-lines.ts';

/** A shorter string is in some Secret by chance. */
const minPartLength = 8;

export class ValueMask {
  readonly #secrets = new SecretMask();
  /** By `idOf`: the values in a sample. They are older than the command, and may come from a Secret that it has never seen. */
  readonly #ofSamples = new Map<string, ReadonlySet<unknown>>();

  /** Call it for every object that the cluster stores. */
  addStored(object: KubeObject): void {
    this.#secrets.addObject(object);
    if (object.apiVersion !== 'v1' || object.kind !== 'Secret') return;
    const { data = {} } = object as { readonly data?: Readonly<Record<string, string>> };
    const strings = Object.values(data).flatMap((base64) => stringsInJson(Buffer.from(base64, 'base64').toString()));
    for (const string of strings) this.#secrets.addValue(Buffer.from(string).toString('base64'));
  }

  addSample(object: KubeObject): void {
    this.#secrets.addObject(object); // the API server may reject it, and quote it
    const id = idOf({ kind: object.kind, ...object.metadata });
    this.#ofSamples.set(id, new Set([...(this.#ofSamples.get(id) ?? []), ...scalarsOf(object)]));
  }

  text(text: string): string {
    return this.#secrets.text(text);
  }

  /** For any output. A value of fewer than 8 characters stays, because it is as likely the name of an object. */
  output(text: string): string {
    const masked = this.#secrets.name(text);
    return text.endsWith('\n') && !masked.endsWith('\n') ? `${masked}\n` : masked; // a value may end with the line's newline
  }

  written(object: WrittenObject): WrittenObject {
    const ofSample = this.#ofSamples.get(idOf(object));
    const isFromSample = ({ path, before }: FieldChange): boolean =>
      ofSample !== undefined && !/^status\b/.test(path) && scalarsOf(before).some((value) => ofSample.has(value));
    const fields = object.fields.map((field) => (isFromSample(field) ? { ...field, before: maskedValue } : field));
    return { ...object, fields: maskedFields(object, this.#withoutParts(fields), this.#secrets) };
  }

  /** Masks each string that is a part of a Secret's value, such as the password of a URL. */
  #withoutParts(fields: readonly FieldChange[]): readonly FieldChange[] {
    const plain = this.#secrets.values.map((base64) => Buffer.from(base64, 'base64').toString());
    const isPart = (text: string): boolean =>
      text.length >= minPartLength && plain.some((whole) => whole.includes(text));
    const hide = (_key: string, value: unknown): unknown =>
      typeof value === 'string' && isPart(value) ? maskedValue : value;
    return fields.map(({ path, ...values }) => ({ path, ...(JSON.parse(JSON.stringify(values, hide)) as object) }));
  }
}

/** A sample without a namespace is applied to `default`. */
function idOf({ kind, namespace = 'default', name }: { kind: string; namespace?: string; name?: string }): string {
  return `${kind} ${namespace}/${name}`;
}

/** The string values of a JSON document, including those of a document inside a string. None if `text` is not JSON. */
function stringsInJson(text: string): readonly string[] {
  try {
    const strings = scalarsOf(JSON.parse(text)).filter((value) => typeof value === 'string');
    return [...strings, ...strings.flatMap(stringsInJson)];
  } catch {
    return [];
  }
}

function scalarsOf(value: unknown): readonly unknown[] {
  if (typeof value === 'object' && value !== null) return Object.values(value).flatMap(scalarsOf);
  return value === undefined ? [] : [value];
}
