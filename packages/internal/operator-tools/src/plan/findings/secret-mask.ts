/**
 * Replaces the values of Secrets in any text: plain, in base64 at any offset, and with any of their characters percent-encoded or
 * JSON-escaped. Encoders escape different characters, so the text is decoded, and the value is masked where its decoded form appears.
 *
 * Secrets also hold values such as `1` and `5432`, and replacing those everywhere would make a plan unreadable. So a value of fewer
 * than 8 characters is masked only as a whole word, and a value of fewer than 4 only as a whole string.
 */
import { type KubeObject, redactError } from '@k8sop/runtime';
import { isSecret } from '../input/snapshot.ts';

/** Stands for the value of a Secret in a plan. Only for k8sop's own packages. */
export const maskedValue = '***';
const anywhereFrom = 8;
const asWordFrom = 4;
/** Longer values, such as Helm releases, are not embedded in URLs or other encodings. */
const encodedUpTo = 4_096;
const wordCharacter = /[A-Za-z0-9]/;
/** Such as a URL in a parameter of a URL, in JSON. */
const maxNestedEncodings = 3;

type Range = readonly [start: number, end: number];

const jsonEscapes: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' };
/** Each pattern matches one escaped character. */
const decoders: readonly (readonly [escape: RegExp, decode: (escape: string) => string])[] = [
  [
    /%[cd][\da-f]%[89ab][\da-f]|%e[\da-f](?:%[89ab][\da-f]){2}|%f[0-4](?:%[89ab][\da-f]){3}|%[\da-f]{2}/gi,
    (escape) => Buffer.from(escape.replaceAll('%', ''), 'hex').toString(escape.length === 3 ? 'latin1' : 'utf8'),
  ],
  [
    /\\(?:u[\da-fA-F]{4}|["\\/bfnrt])/g,
    (escape) =>
      escape.length === 6
        ? String.fromCharCode(Number.parseInt(escape.slice(2), 16))
        : (jsonEscapes[escape.charAt(1)] ?? escape.charAt(1)),
  ],
];

/** Replaces the known values of Secrets in any string. Only for k8sop's own packages. */
export class SecretMask {
  /** In base64, as Secrets hold them. */
  readonly #values = new Set<string>();
  readonly #tiny = new Set<string>();
  readonly #forms = new Set<string>();
  /** The lengths of the forms by their first characters. Many values begin alike, so a look-up must not compare with each. */
  readonly #lengths = new Map<string, Set<number>>();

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
      if (form.length < asWordFrom) {
        if (form !== '') this.#tiny.add(form);
        continue;
      }
      const key = withPlus(form);
      const prefix = key.slice(0, asWordFrom);
      this.#forms.add(key);
      this.#lengths.set(prefix, (this.#lengths.get(prefix) ?? new Set()).add(key.length));
    }
  }

  /** All values that were added, in base64 and in order. */
  get values(): readonly string[] {
    return [...this.#values];
  }

  text(text: string): string {
    return this.#tiny.has(text) ? maskedValue : this.#masked(text, asWordFrom);
  }

  /** Masks every string in a JSON value, including keys. */
  json<T>(value: T): T {
    if (typeof value === 'string') return this.text(value) as T;
    if (typeof value === 'number' && String(value).length >= anywhereFrom) {
      return (this.text(String(value)) === maskedValue ? maskedValue : value) as T;
    }
    if (this.#values.size === 0 || typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((item: unknown) => this.json(item)) as T;
    const entries = Object.entries(value).map(([key, member]) => [this.name(key), this.json(member)]);
    return Object.fromEntries(entries) as T;
  }

  /** For field names and paths. A short value such as `name` or `port` is not masked there. */
  name(name: string): string {
    return this.#masked(name, anywhereFrom);
  }

  #masked(text: string, shortest: number): string {
    if (this.#forms.size === 0) return text;
    let masked = '';
    /** Everything before this index has been copied or masked. */
    let done = 0;
    for (const [start, end] of this.#rangesIn(text, shortest, maxNestedEncodings).sort(
      ([a, aEnd], [b, bEnd]) => a - b || bEnd - aEnd,
    )) {
      if (start >= done) masked += text.slice(done, start) + maskedValue;
      done = Math.max(done, end);
    }
    return masked + text.slice(done);
  }

  /** Where the values are in `text`, and in what it decodes to. */
  #rangesIn(text: string, shortest: number, encodings: number): Range[] {
    const ranges: Range[] = [];
    const searched = withPlus(text);
    for (let at = 0; at + shortest <= text.length; at++) {
      for (const length of this.#lengths.get(searched.slice(at, at + asWordFrom)) ?? []) {
        if (length < shortest || at + length > text.length || !this.#forms.has(searched.slice(at, at + length)))
          continue;
        const neighbours = `${text[at - 1] ?? ''}${text[at + length] ?? ''}`;
        if (length >= anywhereFrom || !wordCharacter.test(neighbours)) ranges.push([at, at + length]);
      }
    }
    for (const [escape, decode] of encodings === 0 ? [] : decoders) {
      const decoded = text.replaceAll(escape, decode);
      if (decoded === text) continue;
      const found = this.#tiny.has(decoded)
        ? [[0, decoded.length] as const]
        : this.#rangesIn(decoded, shortest, encodings - 1);
      if (found.length === 0) continue;
      const origins = originsOf(text, escape, decode);
      for (const [start, end] of found) ranges.push([origins[start] ?? 0, origins[end] ?? text.length]);
    }
    return ranges;
  }
}

/** Forms and query strings write a space as `+`. */
function withPlus(text: string): string {
  return text.replaceAll(' ', '+');
}

/** For each index of the decoded text, and for its end, the index in `text`. */
function originsOf(text: string, escape: RegExp, decode: (escape: string) => string): Uint32Array {
  const origins = new Uint32Array(text.length + 1);
  let [from, to] = [0, 0];
  for (const { 0: escaped, index } of text.matchAll(escape)) {
    while (from < index) origins[to++] = from++;
    origins.fill(index, to, (to += decode(escaped).length));
    from += escaped.length;
  }
  while (from <= text.length) origins[to++] = from++;
  return origins;
}

function formsOf(base64: string): readonly string[] {
  const bytes = Buffer.from(base64, 'base64');
  const plain = bytes.toString();
  if (bytes.length > encodedUpTo && !plain.includes('\n')) return [base64, plain];
  const lines = plain.split(/\r?\n/).map((line) => line.trim());
  const forms = [base64, plain, plain.trim(), ...lines.filter((line) => line.length >= 2 * anywhereFrom)];
  if (bytes.length > encodedUpTo) return forms;
  // Inside a longer base64 string, the first and last characters also depend on the neighbouring bytes.
  const embedded = [0, 1, 2].map((skip) => {
    const wholeGroups = Math.max(0, Math.floor((bytes.length - skip) / 3));
    return bytes.subarray(skip, skip + 3 * wholeGroups).toString('base64');
  });
  // `URL` leaves a `%` as it is, so decoding also changes what looks like an escape in the value itself.
  const decoded = decoders.map(([escape, decode]) => plain.replaceAll(escape, decode));
  const redacted = [...new Set(forms)].flatMap(redactedForms);
  return [...forms, ...redacted, ...decoded, ...embedded.filter((form) => form.length >= anywhereFrom)];
}

/** What an error's message keeps of a value that is a URL, a parameter or a password. That rest is secret, too. */
function redactedForms(value: string): readonly string[] {
  if (/^[\w+/=-]*$/.test(value)) return []; // redaction keeps all of such a value, or nothing
  const between = (before: string, after: string): string => {
    const text = String(redactError(before + value + after));
    return text.slice(before.length, text.length - after.length);
  };
  return [between('', ''), between('?token=', ''), between('db://user:', '@host')];
}
