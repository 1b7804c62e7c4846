/**
 * CEL expressions about a request: the conditions of webhooks, and all of a policy. They see `object`, `oldObject`,
 * `request`, `namespaceObject` and, where they may, `params`, `authorizer` and `variables`.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/#validation-expression
 */
import { CelCostError, CelError } from './cel-error.ts';
import { type CelType, dynType, formatType } from './cel-type.ts';
import type { CelValue } from './cel-value.ts';
import { type CompiledExpression, compileProgram, type Program } from './compile-program.ts';
import { CostMeter } from './cost-meter.ts';
import { authorizerType, resourceCheckType } from './authorizer-library.ts';

export interface RequestExpression {
  readonly source: string;
  readonly compiled: CompiledExpression;
}

/** The types of the objects that an expression sees, where known. */
export interface ObjectTypes {
  readonly object?: CelType | undefined;
  readonly params?: CelType | undefined;
}

export interface ExpressionEnvironment {
  readonly params: boolean;
  readonly authorizer: boolean;
  /** The type of the policy's `variables`. */
  readonly variables?: CelType | undefined;
  readonly types?: ObjectTypes;
  /** `Object` and `JSONPatch` can be constructed. */
  readonly patches?: boolean;
}

/** `results` are the types that the expression may return; without them, any value will do. */
export function compileForRequest(
  source: string,
  results: readonly CelType[],
  environment: ExpressionEnvironment,
): RequestExpression {
  const compiled = compileProgram(source, typesIn(environment));
  if (!compiled.ok || results.length === 0) return { source, compiled };
  const given = runtimeName(compiled.result);
  const allowed = results.map(runtimeName);
  if (allowed.includes(given)) return { source, compiled };
  const wanted = allowed.length === 1 ? allowed.join('') : `one of [${allowed.join(' ')}]`;
  return { source, compiled: { ok: false, problem: `must evaluate to ${wanted} but got ${given}` } };
}

const runtimeNames: Readonly<Record<string, string>> = {
  null: 'null_type',
  timestamp: 'google.protobuf.Timestamp',
  duration: 'google.protobuf.Duration',
};

function runtimeName(type: CelType): string {
  return runtimeNames[type.kind] ?? formatType(type);
}

function typesIn({
  params,
  authorizer,
  variables,
  patches,
  types: known,
}: ExpressionEnvironment): Map<string, CelType> {
  const types = new Map<string, CelType>([
    ['object', known?.object ?? dynType],
    ['oldObject', known?.object ?? dynType],
    ['request', requestType],
    ['namespaceObject', namespaceType],
  ]);
  if (params) types.set('params', known?.params ?? dynType);
  if (authorizer) types.set('authorizer', authorizerType).set('authorizer.requestResource', resourceCheckType);
  if (variables !== undefined) types.set('variables', variables);
  if (patches === true) types.set('Object', { kind: 'type' }).set('JSONPatch', { kind: 'type' });
  return types;
}

// --- types --------------------------------------------------------------------------------------------------------

const text: CelType = { kind: 'string' };
const texts: CelType = { kind: 'list', item: text };
const integer: CelType = { kind: 'int' };
const time: CelType = { kind: 'timestamp' };
const textMap: CelType = { kind: 'map', key: text, value: text };

function objectType(name: string, fields: Readonly<Record<string, CelType>>): CelType {
  return { kind: 'object', name: `kubernetes.${name}`, fields: new Map(Object.entries(fields)) };
}

const kind = objectType('GroupVersionKind', { group: text, version: text, kind: text });
const resource = objectType('GroupVersionResource', { group: text, version: text, resource: text });

const requestType = objectType('AdmissionRequest', {
  kind,
  resource,
  subResource: text,
  requestKind: kind,
  requestResource: resource,
  requestSubResource: text,
  name: text,
  namespace: text,
  operation: text,
  userInfo: objectType('UserInfo', {
    username: text,
    uid: text,
    groups: texts,
    extra: { kind: 'map', key: text, value: texts },
  }),
  dryRun: { kind: 'bool' },
  options: dynType,
});

const namespaceType = objectType('Namespace', {
  metadata: objectType('NamespaceMetadata', {
    name: text,
    generateName: text,
    namespace: text,
    labels: textMap,
    annotations: textMap,
    UID: text,
    creationTimestamp: time,
    deletionGracePeriodSeconds: integer,
    deletionTimestamp: time,
    generation: integer,
    resourceVersion: text,
    finalizers: texts,
  }),
  spec: objectType('NamespaceSpec', { finalizers: texts }),
  status: objectType('NamespaceStatus', {
    conditions: {
      kind: 'list',
      item: objectType('NamespaceCondition', {
        status: text,
        type: text,
        lastTransitionTime: time,
        message: text,
        reason: text,
      }),
    },
    phase: text,
  }),
});

// --- evaluation ---------------------------------------------------------------------------------------------------

/** All expressions of a policy together cost too much; its failure policy decides. */
export class OutOfBudget extends Error {
  constructor() {
    super('validation failed due to running out of cost budget, no further validation rules will be run');
    this.name = 'OutOfBudget';
  }
}

export type Outcome = { readonly value: CelValue } | { readonly problem: string };

/** Kubernetes' limit for one expression, a tenth of a second. */
const expressionLimit = 1_000_000;

/** The shared cost budget of one policy's or webhook's expressions for one request. */
export class ExpressionBudget {
  #left: number;

  constructor(limit: number) {
    this.#left = limit;
  }

  /** @throws OutOfBudget */
  evaluate({ source, compiled }: RequestExpression, variables: ReadonlyMap<string, CelValue>): Outcome {
    if (!compiled.ok) return { problem: `compilation error: ${compiled.problem}` };
    try {
      return { value: this.run(compiled.program, variables) };
    } catch (error) {
      if (!(error instanceof CelError || error instanceof CelCostError)) throw error;
      return { problem: `expression '${source}' resulted in error: ${error.message}` };
    }
  }

  /** @throws OutOfBudget, CelError, CelCostError */
  run(program: Program, variables: ReadonlyMap<string, CelValue>): CelValue {
    const meter = new CostMeter(expressionLimit);
    try {
      return program(variables, meter);
    } finally {
      this.#spend(meter.spent);
    }
  }

  #spend(cost: number): void {
    this.#left -= Math.ceil(cost);
    if (this.#left < 0) throw new OutOfBudget();
  }
}
