/** The query options of writes, such as `fieldManager` and `dryRun`. */
import type { FieldError } from '../../schema/field-error.ts';
import type { JsonObject } from '../../store/kube-object.ts';
import { invalid } from '../reply/status-error.ts';

export interface WriteOptions {
  readonly dryRun: boolean;
  /** Owner of the fields this write sets. */
  readonly manager: string;
  readonly fieldValidation: 'Ignore' | 'Warn' | 'Strict';
  /** The options that the client set, as admission sees them. */
  readonly given: JsonObject;
  /** Set while the object is decoded: the result of `emptied-field.ts`. */
  emptied?: JsonObject | undefined;
}

const validations = new Set(['', 'Ignore', 'Strict', 'Warn']);
const optionsKind: Readonly<Record<string, string>> = {
  create: 'CreateOptions',
  update: 'UpdateOptions',
  patch: 'PatchOptions',
};

/** @throws StatusError 422 that lists every invalid option. */
export function readWriteOptions(verb: string, query: URLSearchParams, userAgent: string | undefined): WriteOptions {
  const dryRun = query.getAll('dryRun');
  const manager = query.get('fieldManager') ?? '';
  const validation = query.get('fieldValidation') ?? '';
  const errors: FieldError[] = [...checkDryRun(dryRun), ...checkManager(manager)];
  if (!validations.has(validation)) {
    errors.push({
      path: 'fieldValidation',
      type: 'FieldValueNotSupported',
      value: validation,
      detail: 'supported values: "", "Ignore", "Strict", "Warn"',
    });
  }
  if (errors.length > 0) throw invalidOptions(optionsKind[verb] ?? 'CreateOptions', errors);
  return {
    dryRun: dryRun.length > 0,
    manager: manager === '' ? managerOf(userAgent) : manager,
    fieldValidation: validation === '' ? 'Warn' : (validation as WriteOptions['fieldValidation']),
    given: givenOf(dryRun, manager, validation),
  };
}

/** Shared by all requests without options. */
export const noOptions: JsonObject = {};

function givenOf(dryRun: string[], fieldManager: string, fieldValidation: string): JsonObject {
  if (dryRun.length === 0 && fieldManager === '' && fieldValidation === '') return noOptions;
  return {
    ...(dryRun.length > 0 && { dryRun }),
    ...(fieldManager !== '' && { fieldManager }),
    ...(fieldValidation !== '' && { fieldValidation }),
  };
}

export function invalidOptions(kind: string, errors: readonly FieldError[]): Error {
  return invalid({ group: 'meta.k8s.io', kind }, '', errors);
}

export function checkDryRun(values: readonly string[]): FieldError[] {
  if (values.every((value) => value === 'All')) return [];
  return [{ path: 'dryRun', type: 'FieldValueNotSupported', value: [...values], detail: 'supported values: "All"' }];
}

const maxManagerLength = 128;

function checkManager(manager: string): FieldError[] {
  if (manager.length > maxManagerLength) {
    return [
      {
        path: 'fieldManager',
        type: 'FieldValueTooLong',
        value: manager,
        detail: `may not be more than ${maxManagerLength} bytes`,
      },
    ];
  }
  // oxlint-disable-next-line no-control-regex -- control characters are what this rejects
  if (/[\u0000-\u001f\u007f]/.test(manager)) {
    return [
      {
        path: 'fieldManager',
        type: 'FieldValueInvalid',
        value: manager,
        detail: 'should only contain printable characters',
      },
    ];
  }
  return [];
}

/** Without a `fieldManager`, the manager is the program name in the User-Agent. */
function managerOf(userAgent: string | undefined): string {
  const program = (userAgent ?? '').split('/', 1)[0]?.slice(0, maxManagerLength) ?? '';
  return program === '' ? 'unknown' : program;
}
