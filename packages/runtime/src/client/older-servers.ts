/** Older API servers reject an apply with less detail. Callers get the response of a current version. */
import { groupOf } from '@k8sop/builders/internal';
import type { ResourceKind } from '../object/resource-kind.ts';
import * as serverTexts from './server-texts.ts';
import { isServerStatus, type StatusCause, StatusError } from './status-error.ts';

/** The path of an error in the validated value itself. */
const root = '<nil>';

export function asCurrentRejection(error: unknown, kind: ResourceKind, subresource: string | undefined): unknown {
  if (isServerStatus(error, 403) && serverTexts.forbiddenWithoutReason.test(error.message)) {
    const missing = `the user cannot create resource "${kind.plural}" in API group "${groupOf(kind.apiVersion)}"`;
    return new StatusError(`${error.message.trimEnd()} ${missing}`, optionsOf(error));
  }
  // In 1.30, for example, the schema errors of a custom resource's status have paths that begin below `status`.
  if (subresource === 'status' && isServerStatus(error, 422) && error.details.causes?.some(isBelowStatus) === true) {
    const causes = error.details.causes.map((cause) =>
      isBelowStatus(cause) ? { ...cause, field: cause.field === root ? 'status' : `status.${cause.field}` } : cause,
    );
    return new StatusError(error.message, { ...optionsOf(error), details: { ...error.details, causes } });
  }
  return error;
}

function isBelowStatus({ field = '', message = '' }: StatusCause): boolean {
  if (field === root) return serverTexts.tooFewProperties.test(message); // otherwise it may be a CEL rule of the whole object
  return /^\w/.test(field) && !/^(status|spec|metadata)([.[]|$)/.test(field);
}

function optionsOf({ code, reason, details }: StatusError): Pick<StatusError, 'code' | 'reason' | 'details'> {
  return { code, reason, details };
}
