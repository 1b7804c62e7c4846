/**
 * Replaces the values of Secrets in any text: plain, in base64 at any offset, URL-encoded and JSON-escaped.
 *
 * Secrets also hold values such as `1` and `5432`, and replacing those everywhere would make a plan unreadable. So a value of fewer
 * than 8 characters is masked only as a whole word, and a value of fewer than 4 only as a whole string.
 */
import type { KubeObject } from '@k8sop/runtime';
import { isSecret } from '../input/snapshot.ts';

export const MASKED = '***';
const ANYWHERE_FROM = 8;
const AS_WORD_FROM = 4;
/** Longer values, such as Helm releases, are not embedded in URLs or other encodings. */
const ENCODED_UP_TO = 4_096;
const wordCharacter = /[A-Za-z0-9]/;

export class SecretMask {
  /** In base64, as Secrets hold them. */
  readonly #values = new Set<string>();
  readonly #tiny = new Set<string>();
  /** By their first characters, so that the time to mask a text does not grow with the number of Secrets. */
  readonly #byPrefix = new Map<string, Set<string>>();

  /** Ignores objects other than Secrets. */
  addObject(object: KubeObject): void {
    if (!isSecret(object)) return;
    for (const value of Object.values(object.data ?? {})) this.addValue(String(value));
    for (const value of Object.values(object.stringData ?? {}))
      this.addValue(Buffer.from(`${value}`).toString('base64'));
  }

  addValue(base64: string): void {
    if (base64 === '' || this.#values.has(base64)) return;
    this.#values.add(base64);
    for (const form of formsOf(base64)) {
      if (form.length < AS_WORD_FROM) {
        if (form !== '') this.#tiny.add(form);
        continue;
      }
      const prefix = form.slice(0, AS_WORD_FROM);
      this.#byPrefix.set(prefix, (this.#byPrefix.get(prefix) ?? new Set()).add(form));
    }
  }

  /** All values that were added, in base64 and in order. */
  get values(): readonly string[] {
    return [...this.#values];
  }

  text(text: string): string {
    if (this.#tiny.has(text)) return MASKED;
    if (this.#byPrefix.size === 0) return text;
    let masked = '';
    /** Everything before this index has been copied or masked. */
    let done = 0;
    for (let at = 0; at + AS_WORD_FROM <= text.length; at++) {
      for (const form of this.#byPrefix.get(text.slice(at, at + AS_WORD_FROM)) ?? []) {
        if (at + form.length <= done || !isAt(text, at, form)) continue;
        if (at >= done) masked += text.slice(done, at) + MASKED;
        done = at + form.length;
      }
    }
    return masked + text.slice(done);
  }

  /** Masks every string in a JSON value, including keys. */
  json<T>(value: T): T {
    if (typeof value === 'string') return this.text(value) as T;
    if (typeof value === 'number' && String(value).length >= ANYWHERE_FROM) {
      return (this.text(String(value)) === MASKED ? MASKED : value) as T;
    }
    if (this.#values.size === 0 || typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((item: unknown) => this.json(item)) as T;
    const entries = Object.entries(value).map(([key, member]) => [this.name(key), this.json(member)]);
    return Object.fromEntries(entries) as T;
  }

  /** For field names and paths. A short value such as `name` or `port` is not masked there. */
  name(name: string): string {
    const hasLongValue = (at: number): boolean =>
      [...(this.#byPrefix.get(name.slice(at, at + AS_WORD_FROM)) ?? [])].some(
        (form) => form.length >= ANYWHERE_FROM && name.startsWith(form, at),
      );
    for (let at = 0; at + ANYWHERE_FROM <= name.length; at++) if (hasLongValue(at)) return this.text(name);
    return name;
  }
}

function isAt(text: string, at: number, form: string): boolean {
  if (!text.startsWith(form, at)) return false;
  const neighbours = `${text[at - 1] ?? ''}${text[at + form.length] ?? ''}`;
  return form.length >= ANYWHERE_FROM || !wordCharacter.test(neighbours);
}

function formsOf(base64: string): readonly string[] {
  const bytes = Buffer.from(base64, 'base64');
  const plain = bytes.toString();
  if (bytes.length > ENCODED_UP_TO && !plain.includes('\n')) return [base64, plain];
  const lines = plain.split(/\r?\n/).map((line) => line.trim());
  const forms = [base64, plain, plain.trim(), ...lines.filter((line) => line.length >= 2 * ANYWHERE_FROM)];
  if (bytes.length > ENCODED_UP_TO) return forms;
  // Inside a longer base64 string, the first and last characters also depend on the neighbouring bytes.
  const embedded = [0, 1, 2].map((skip) => {
    const wholeGroups = Math.max(0, Math.floor((bytes.length - skip) / 3));
    return bytes.subarray(skip, skip + 3 * wholeGroups).toString('base64');
  });
  const escaped = [encodeURIComponent(plain), JSON.stringify(plain).slice(1, -1)];
  return [...forms, ...escaped, ...embedded.filter((form) => form.length >= ANYWHERE_FROM)];
}
