/** Options of a delete, from the body (DeleteOptions) or, without one, from the query. */
import type { FieldError } from '../../schema/field-error.ts';
import type { JsonValue } from '../../schema/schema-node.ts';
import { isJsonObject, type JsonObject } from '../../store/kube-object.ts';
import { objectAt } from '../../store/read-member.ts';
import { badRequest } from '../reply/status-error.ts';
import { isTrue } from '../request-info.ts';
import { checkDryRun, invalidOptions } from './write-options.ts';

export type Propagation = 'Background' | 'Foreground' | 'Orphan';

export interface DeleteOptions {
  readonly dryRun: boolean;
  readonly propagation: Propagation | undefined;
  readonly gracePeriodSeconds: number | undefined;
  readonly uid: string | undefined;
  readonly resourceVersion: string | undefined;
  /** The options that the client set, as admission sees them. */
  readonly given: JsonObject;
}

export const plainDelete: DeleteOptions = {
  dryRun: false,
  propagation: undefined,
  gracePeriodSeconds: undefined,
  uid: undefined,
  resourceVersion: undefined,
  given: {},
};

/** @throws StatusError 400 for a body that is not a DeleteOptions, 422 for values that aren't supported. */
export function readDeleteOptions(body: JsonValue | undefined, query: URLSearchParams): DeleteOptions {
  const options = body === undefined ? queried(query) : isJsonObject(body) ? body : {};
  const { gracePeriodSeconds, orphanDependents: orphan, preconditions } = options;
  const policy = textOf(options['propagationPolicy']);
  const dryRun = listOf(options['dryRun']);
  const errors = [...checkDryRun(dryRun), ...checkPropagation(policy, orphan)];
  if (errors.length > 0) throw invalidOptions('DeleteOptions', errors);
  const expected = objectAt(options, 'preconditions');
  return {
    dryRun: dryRun.length > 0,
    propagation: propagationOf(policy, orphan),
    gracePeriodSeconds: typeof gracePeriodSeconds === 'number' ? gracePeriodSeconds : undefined,
    given: {
      ...(typeof gracePeriodSeconds === 'number' && { gracePeriodSeconds }),
      ...(isJsonObject(preconditions) && { preconditions }),
      ...(typeof orphan === 'boolean' && { orphanDependents: orphan }),
      ...(policy !== undefined && { propagationPolicy: policy }),
      ...(dryRun.length > 0 && { dryRun }),
    },
    uid: textOf(expected['uid']),
    resourceVersion: textOf(expected['resourceVersion']),
  };
}

function queried(query: URLSearchParams): JsonObject {
  const grace = query.get('gracePeriodSeconds');
  const orphan = query.get('orphanDependents');
  const policy = query.get('propagationPolicy');
  if (grace !== null && !/^-?\d+$/.test(grace)) {
    throw badRequest(`strconv.ParseInt: parsing "${grace}": invalid syntax`);
  }
  return {
    dryRun: query.getAll('dryRun'),
    ...(grace !== null && { gracePeriodSeconds: Number(grace) }),
    ...(orphan !== null && { orphanDependents: isTrue(orphan) }),
    ...(policy !== null && { propagationPolicy: policy }),
  };
}

function checkPropagation(policy: string | undefined, orphan: JsonValue | undefined): FieldError[] {
  if (policy !== undefined && typeof orphan === 'boolean') {
    const detail = 'orphanDependents and deletionPropagation cannot be both set';
    return [{ path: 'propagationPolicy', type: 'FieldValueInvalid', value: policy, detail }];
  }
  if (policy === undefined || ['Background', 'Foreground', 'Orphan'].includes(policy)) return [];
  const detail = 'supported values: "Foreground", "Background", "Orphan", "nil"';
  return [{ path: 'propagationPolicy', type: 'FieldValueNotSupported', value: policy, detail }];
}

function propagationOf(policy: string | undefined, orphan: JsonValue | undefined): Propagation | undefined {
  if (policy !== undefined) return policy as Propagation;
  if (typeof orphan !== 'boolean') return undefined;
  return orphan ? 'Orphan' : 'Background';
}

function textOf(value: JsonValue | undefined): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

function listOf(value: JsonValue | undefined): string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}
