/**
 * Expressions of one admission policy. Its variables are compiled in their order, so that each sees those before it, and the
 * others see all.
 */
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { objectsAt, textAt } from '../store/read-member.ts';
import { boolType, type CelType, dynType } from './cel-type.ts';
import {
  compileForRequest,
  type ExpressionEnvironment,
  type ObjectTypes,
  type RequestExpression,
} from './request-expression.ts';

export interface PolicyVariable {
  readonly name: string;
  readonly expression: RequestExpression;
}

/** Where an expression is used, which determines its result type. */
export type ExpressionRole = 'validation' | 'message' | 'auditAnnotation' | 'applyConfiguration' | 'jsonPatch';

const text: CelType = { kind: 'string' };
const resultsOf: Readonly<Record<ExpressionRole, readonly CelType[]>> = {
  validation: [boolType],
  message: [text],
  auditAnnotation: [text, { kind: 'null' }],
  applyConfiguration: [{ kind: 'opaque', name: 'Object' }],
  jsonPatch: [{ kind: 'list', item: { kind: 'opaque', name: 'JSONPatch' } }],
};

export class PolicyExpressions {
  readonly variables: readonly PolicyVariable[];
  readonly #environment: ExpressionEnvironment;

  /** `types` says what the objects are; without it, any expression about them compiles. */
  constructor(spec: JsonObject, types: ObjectTypes = {}) {
    const isMutating = 'mutations' in spec;
    const base = { params: isJsonObject(spec['paramKind']), authorizer: true, patches: isMutating, types };
    const fields = new Map<string, CelType>();
    const variables: CelType = { kind: 'object', name: 'kubernetes.variables', fields };
    this.variables = objectsAt(spec, 'variables').map((variable) => {
      const name = textAt(variable, 'name');
      const expression = compileForRequest(textAt(variable, 'expression'), [], { ...base, variables });
      fields.set(name, expression.compiled.ok ? expression.compiled.result : dynType);
      return { name, expression };
    });
    this.#environment = isMutating || fields.size > 0 ? { ...base, variables } : base;
  }

  /** Without a role, the expression may return anything. */
  compile(source: string, role?: ExpressionRole): RequestExpression {
    // a message expression runs after the denial is decided
    const authorizer = role !== 'message';
    return compileForRequest(source, role === undefined ? [] : resultsOf[role], { ...this.#environment, authorizer });
  }
}
