/**
 * A field path and its error reporter, like Kubernetes' `field.Path`. A `Place` is cheap to create: the path becomes a
 * string only when there is an error to report.
 */
import type { FieldError } from '../field-error.ts';
import {
  duplicate,
  forbidden,
  invalidValue,
  invalidWithoutValue,
  notFound,
  notSupported,
  required,
  tooLong,
  tooMany,
} from '../field-errors.ts';
import type { JsonValue } from '../schema-node.ts';

/** `About` is what the rules of a type need from the whole object, such as the volumes of the pod. */
export class Place<About = unknown> {
  readonly about: About;
  readonly #parent: Place | undefined;
  readonly #step: string | number;
  readonly #found: FieldError[];

  private constructor(parent: Place | undefined, step: string | number, found: FieldError[], about: About) {
    this.#parent = parent;
    this.#step = step;
    this.#found = found;
    this.about = about;
  }

  /** The object itself. Errors at this place and below go to `found`. */
  static root(found: FieldError[]): Place {
    return new Place(undefined, '', found, undefined);
  }

  /** A member, or one further down, such as `template.spec`. */
  field(name: string): Place<About> {
    return new Place(this, name, this.#found, this.about);
  }

  index(index: number): Place<About> {
    return new Place(this, index, this.#found, this.about);
  }

  /** A member of a map. */
  key(name: string): Place<About> {
    return new Place(this, `[${name}]`, this.#found, this.about);
  }

  /** The same place for rules that need something from the whole object. */
  knowing<More>(about: More): Place<More> {
    return new Place(this.#parent, this.#step, this.#found, about);
  }

  /** In the notation of Kubernetes: `spec.ports[0].name`. */
  get path(): string {
    const before = this.#parent?.path ?? '';
    if (typeof this.#step === 'number') return `${before}[${this.#step}]`;
    return before === '' || this.#step.startsWith('[') ? `${before}${this.#step}` : `${before}.${this.#step}`;
  }

  required(detail?: string): void {
    this.#found.push(required(this.path, detail));
  }

  invalid(value: JsonValue | undefined, detail: string): void {
    this.#found.push(invalidValue(this.path, value, detail));
  }

  /** Invalid as a whole; the message shows no value. */
  inconsistent(detail: string): void {
    this.#found.push(invalidWithoutValue(this.path, detail));
  }

  forbidden(detail: string): void {
    this.#found.push(forbidden(this.path, detail));
  }

  duplicate(value: JsonValue | undefined, detail: string = ''): void {
    this.#found.push({ ...duplicate(this.path, value), detail });
  }

  notFound(value: JsonValue | undefined, detail: string = ''): void {
    this.#found.push({ ...notFound(this.path, value), detail });
  }

  /** `supported` in the order in which the message lists it. */
  notSupported(value: JsonValue | undefined, supported: readonly string[]): void {
    this.#found.push(notSupported(this.path, value, supported));
  }

  tooLong(maxBytes: number): void {
    this.#found.push(tooLong(this.path, maxBytes));
  }

  tooMany(count: number, limit: number): void {
    this.#found.push(tooMany(this.path, count, limit));
  }

  /** Adds an existing error. */
  report(error: FieldError): void {
    this.#found.push(error);
  }
}
