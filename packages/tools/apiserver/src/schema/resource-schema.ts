/**
 * The operations on one kind in one version: decode, default and validate. Built-in kinds and custom resources share
 * this interface.
 */
import type { JsonObject } from '../store/kube-object.ts';
import type { TypedResult } from './decode-typed.ts';
import type { FieldError } from './field-error.ts';
import type { SchemaNode } from './schema-node.ts';

export interface ResourceSchema {
  /** The type tree that apply and strategic merge walk. */
  readonly node: SchemaNode;
  /**
   * Reads a whole object from a client: prunes unknown fields and lists them, brings values to the form the server
   * stores. `ok: false` is a 400 in Go's wording (`json: cannot unmarshal …`). Never changes its input.
   */
  decode(object: JsonObject): TypedResult;
  /**
   * Fills in defaults, on write and (custom resources) on read. Shares what doesn't change. With `keepsNulls`, a `null`
   * that a custom resource may not have stays for validation to reject.
   */
  applyDefaults(object: JsonObject, keepsNulls?: boolean): JsonObject;
  /** All problems of an object about to be stored; `old` is the stored object in an update. */
  validate(object: JsonObject, context?: ValidationContext): FieldError[];
}

export interface ValidationContext {
  readonly old?: JsonObject | undefined;
  /** Which part of the object the request writes. @default the main resource */
  readonly subresource?: 'status' | 'scale' | 'ephemeralcontainers' | 'resize' | undefined;
}
