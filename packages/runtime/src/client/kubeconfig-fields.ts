/**
 * The fields of one entry of a kubeconfig, as kubectl reads them: an absent or null field is empty, and a value of
 * another type is rejected. Errors name file, field and fix, and never show a value, which may be a secret.
 */
import { dirname, resolve } from 'node:path';
import { RuntimeError } from '../errors.ts';

export class KubeconfigFields {
  readonly file: string;
  /** The location of the fields in the file, such as `users["me"]`. */
  readonly path: string;
  readonly #fields: Readonly<Record<string, unknown>>;

  /** @throws RuntimeError `KUBECONFIG_INVALID` when `value` is not a map. */
  constructor(file: string, path: string, value: unknown) {
    this.file = file;
    this.path = path;
    if (typeof (value ?? {}) !== 'object' || Array.isArray(value)) {
      throw kubeconfigInvalid([file], `${path === '' ? 'the file' : path} does not hold a map of fields`);
    }
    this.#fields = (value ?? {}) as Readonly<Record<string, unknown>>;
  }

  get names(): readonly string[] {
    return Object.keys(this.#fields);
  }

  /** The unchecked value. */
  raw(name: string): unknown {
    return this.#fields[name] ?? undefined;
  }

  text(name: string): string {
    return this.#textOf(name, this.raw(name) ?? '');
  }

  flag(name: string): boolean {
    const value = this.raw(name) ?? false;
    if (typeof value === 'boolean') return value;
    throw this.invalid(name, 'is neither true nor false; write one of them without quotes');
  }

  texts(name: string): readonly string[] {
    return this.#listOf(name).map((value, i) => this.#textOf(`${name}[${i}]`, value));
  }

  section(name: string): KubeconfigFields | undefined {
    const value = this.raw(name);
    return value === undefined ? undefined : new KubeconfigFields(this.file, this.pathOf(name), value);
  }

  sections(name: string): readonly KubeconfigFields[] {
    return this.#listOf(name).map((value, i) => new KubeconfigFields(this.file, this.pathOf(`${name}[${i}]`), value));
  }

  /** Resolves a relative path from the kubeconfig's directory. */
  absolute(path: string): string {
    return resolve(dirname(this.file), path);
  }

  pathOf(name: string): string {
    return this.path === '' ? name : `${this.path}.${name}`;
  }

  /** `problem` follows the path of the field. */
  invalid(name: string, problem: string, cause?: unknown): RuntimeError {
    return kubeconfigInvalid([this.file], `${this.pathOf(name)} ${problem}`, cause);
  }

  #listOf(name: string): readonly unknown[] {
    const value = this.raw(name) ?? [];
    if (Array.isArray(value)) return value;
    throw this.invalid(name, 'is not a list; write one entry per line, each after "- "');
  }

  #textOf(name: string, value: unknown): string {
    if (typeof value === 'string') return value;
    const isPlain = typeof value === 'number' || typeof value === 'boolean';
    throw this.invalid(name, isPlain ? `is a ${typeof value}, not a string; put it in quotes` : 'is not a string');
  }
}

/** The cause must not quote the file: a logged error shows its causes, too. */
export function kubeconfigInvalid(files: readonly string[], problem: string, cause?: unknown): RuntimeError {
  const named = `kubeconfig ${files.map((file) => `"${file}"`).join(', ')}`;
  return new RuntimeError('KUBECONFIG_INVALID', `${named}: ${problem}`, cause === undefined ? {} : { cause });
}
