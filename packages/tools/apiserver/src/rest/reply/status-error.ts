/**
 * The errors a client can see, as Kubernetes `Status` objects. The messages are part of the API: clients and people
 * match them. Messages that only one operation uses stay with that operation.
 */
import type { FieldError } from '../../schema/field-error.ts';
import type { JsonValue } from '../../schema/schema-node.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';

export interface StatusCause {
  readonly reason?: string;
  readonly message: string;
  readonly field?: string;
}

export interface StatusDetails {
  readonly name?: string | undefined;
  readonly group?: string | undefined;
  readonly kind?: string | undefined;
  readonly uid?: string | undefined;
  readonly causes?: readonly StatusCause[] | undefined;
  readonly retryAfterSeconds?: number | undefined;
}

/** Thrown wherever a request must fail; the transport turns it into HTTP. */
export class StatusError extends Error {
  readonly code: number;
  readonly reason: string | undefined;
  readonly details: StatusDetails | undefined;

  constructor(code: number, reason: string | undefined, message: string, details?: StatusDetails) {
    super(message);
    this.name = 'StatusError';
    this.code = code;
    this.reason = reason;
    this.details = details;
  }

  toStatus(): JsonObject {
    const status: JsonObject = {
      kind: 'Status',
      apiVersion: 'v1',
      metadata: {},
      status: 'Failure',
      message: this.message,
    };
    if (this.reason !== undefined) status['reason'] = this.reason;
    if (this.details !== undefined) status['details'] = detailsToJson(this.details);
    status['code'] = this.code;
    return status;
  }
}

/** The name of a resource in messages: `deployments.apps`, with its parts for `details`. */
export interface ResourceName {
  readonly group: string;
  readonly plural: string;
}

export function qualified(group: string, name: string): string {
  return group === '' ? name : `${name}.${group}`;
}

export function notFound(resource: ResourceName, name: string): StatusError {
  return new StatusError(404, 'NotFound', `${qualified(resource.group, resource.plural)} "${name}" not found`, {
    name,
    group: resource.group,
    kind: resource.plural,
  });
}

export function alreadyExists(resource: ResourceName, name: string, holder: KubeObject | undefined): StatusError {
  const state = holder?.metadata.deletionTimestamp === undefined ? '' : 'object is being deleted: ';
  return new StatusError(
    409,
    'AlreadyExists',
    `${state}${qualified(resource.group, resource.plural)} "${name}" already exists`,
    { name, group: resource.group, kind: resource.plural },
  );
}

/** `subject` is the plural for stale writes and the kind for failed delete preconditions. */
export function conflict(subject: ResourceName, name: string, detail: string): StatusError {
  return new StatusError(
    409,
    'Conflict',
    `Operation cannot be fulfilled on ${qualified(subject.group, subject.plural)} "${name}": ${detail}`,
    { name, group: subject.group, kind: subject.plural },
  );
}

/** A write for an object that has since been deleted, or replaced by another of its name. */
export function uidConflict(
  resource: ResourceName,
  name: string,
  given: string,
  found: string | undefined,
): StatusError {
  return conflict(
    resource,
    name,
    `Precondition failed: UID in precondition: ${given}, UID in object meta: ${found ?? ''}`,
  );
}

export const staleObject =
  'the object has been modified; please apply your changes to the latest version and try again';

export function badRequest(message: string): StatusError {
  return new StatusError(400, 'BadRequest', message);
}

/** The body does not name the object of the URL. */
export function differentName(given: string, name: string): StatusError {
  return badRequest(`the name of the object (${given}) does not match the name on the URL (${name})`);
}

/** The body does not name the namespace of the URL. */
export function wrongNamespace(): StatusError {
  return badRequest('the namespace of the provided object does not match the namespace sent on the request');
}

/** An internal error: code 500 and no reason, as kube-apiserver wraps plain Go errors. */
export function internalError(message: string): StatusError {
  return new StatusError(500, undefined, message);
}

/** A 500 with the reason `InternalError`: a failure that the request didn't cause. */
export function internalFailure(reason: string): StatusError {
  return new StatusError(500, 'InternalError', `Internal error occurred: ${reason}`, { causes: [{ message: reason }] });
}

export function forbidden(
  resource: ResourceName,
  name: string | undefined,
  detail: string,
  causes?: readonly StatusCause[],
): StatusError {
  const named = name === undefined || name === '' ? '' : ` "${name}"`;
  return new StatusError(
    403,
    'Forbidden',
    `${qualified(resource.group, resource.plural)}${named} is forbidden: ${detail}`,
    { name: name === '' ? undefined : name, group: resource.group, kind: resource.plural, causes },
  );
}

export function methodNotAllowed(): StatusError {
  return new StatusError(
    405,
    'MethodNotAllowed',
    'the server does not allow this method on the requested resource',
    {},
  );
}

export function unknownResource(): StatusError {
  return new StatusError(404, 'NotFound', 'the server could not find the requested resource', {});
}

export function tooLargeRevision(asked: number, current: number): StatusError {
  return new StatusError(504, 'Timeout', `Timeout: Too large resource version: ${asked}, current: ${current}`, {
    causes: [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }],
    retryAfterSeconds: 1,
  });
}

/** A 3 MB body may have a million errors, and the response would exceed the maximum length of a string. */
const shownErrors = 1_000;

export function invalid(
  subject: { readonly group: string; readonly kind: string },
  name: string,
  errors: readonly FieldError[],
): StatusError {
  const parts = errors.slice(0, shownErrors).map((error) => ({ error, body: describeFieldError(error) }));
  const texts = [...new Set(parts.map(({ error, body }) => `${error.path}: ${body}`))];
  const joined = texts.length === 1 ? texts[0] : `[${texts.join(', ')}]`;
  return new StatusError(422, 'Invalid', `${qualified(subject.group, subject.kind)} "${name}" is invalid: ${joined}`, {
    name,
    group: subject.group,
    kind: subject.kind,
    causes: parts.map(({ error, body }) => ({ reason: error.type, message: body, field: error.path })),
  });
}

/** The text after the path, in the wording of Kubernetes' `field.Error.ErrorBody`. */
export function describeFieldError(error: FieldError): string {
  const title = titles[error.type];
  switch (error.type) {
    case 'FieldValueRequired':
    case 'FieldValueForbidden':
    case 'FieldValueTooLong':
    case 'InternalError':
      return error.detail === '' ? title : `${title}: ${error.detail}`;
    case 'FieldValueInvalid':
    case 'FieldValueDuplicate':
    case 'FieldValueNotFound':
    case 'FieldValueNotSupported':
    case 'FieldValueTooMany':
    case 'FieldValueTypeInvalid': {
      const parts = [title, error.omitsValue === true ? '' : showValue(error.value), error.detail];
      return parts.filter((part) => part !== '').join(': ');
    }
  }
}

const titles: Record<FieldError['type'], string> = {
  FieldValueRequired: 'Required value',
  FieldValueInvalid: 'Invalid value',
  FieldValueDuplicate: 'Duplicate value',
  FieldValueForbidden: 'Forbidden',
  FieldValueNotFound: 'Not found',
  FieldValueNotSupported: 'Unsupported value',
  FieldValueTooLong: 'Too long',
  FieldValueTooMany: 'Too many',
  FieldValueTypeInvalid: 'Invalid value',
  InternalError: 'Internal error',
};

/** Go escapes `<`, `>` and `&` in the JSON of structs, but not in quoted strings. */
function showValue(value: JsonValue | undefined): string {
  if (value === undefined) return 'null';
  const text = JSON.stringify(value);
  if (typeof value !== 'object') return text;
  return text.replaceAll(/[<>&]/g, (sign) => `\\u00${sign.charCodeAt(0).toString(16)}`);
}

function detailsToJson(details: StatusDetails): JsonObject {
  const json: JsonObject = {};
  if (details.name) json['name'] = details.name;
  if (details.group) json['group'] = details.group;
  if (details.kind) json['kind'] = details.kind;
  if (details.uid) json['uid'] = details.uid;
  if (details.causes !== undefined && details.causes.length > 0) {
    json['causes'] = details.causes.map((cause) => ({ ...cause }) as JsonObject);
  }
  if (details.retryAfterSeconds) json['retryAfterSeconds'] = details.retryAfterSeconds;
  return json;
}
