/**
 * Type-checks each ValidatingAdmissionPolicy, and reports in its status the expressions that can't work for the kinds
 * that it matches, such as one with a misspelt field.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/#type-checking
 */
import type { CelType } from '../cel/cel-type.ts';
import { nodeType } from '../cel/node-type.ts';
import { PolicyExpressions } from '../cel/policy-expressions.ts';
import type { ApiCore } from '../rest/api-core.ts';
import type { ServedResource } from '../rest/resource/served-resource.ts';
import type { Collection } from '../store/collection.ts';
import type { JsonObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textsAt } from '../store/read-member.ts';
import type { KeyedWorker } from './keyed-worker.ts';

/** Per policy, as in Kubernetes. */
const maxKinds = 10;

export class PolicyTypeChecks {
  readonly #core: ApiCore;
  readonly #worker: KeyedWorker;
  readonly #policies: Collection;

  constructor(core: ApiCore, worker: KeyedWorker) {
    this.#core = core;
    this.#worker = worker;
    this.#policies = core.registry.builtin('validatingadmissionpolicies.admissionregistration.k8s.io').collection;
  }

  start(): void {
    this.#policies.subscribe(({ entry }) => this.#enqueue(entry.key));
    this.resync();
  }

  resync(): void {
    this.#policies.forEach(undefined, ({ key }) => this.#enqueue(key));
  }

  #enqueue(key: string): void {
    this.#worker.add(`policy-types/${key}`, () => this.#reconcile(key));
  }

  #reconcile(key: string): void {
    const entry = this.#policies.get(key);
    const generation = entry?.object.metadata.generation ?? 0;
    const status = objectAt(entry?.object ?? {}, 'status');
    if (entry === undefined || Number(status['observedGeneration'] ?? 0) >= generation) return;
    const expressionWarnings = this.#warnings(objectAt(entry.object, 'spec'));
    const typeChecking = expressionWarnings.length === 0 ? {} : { expressionWarnings };
    const next = { ...status, observedGeneration: generation, typeChecking };
    this.#policies.update(entry, { ...entry.object, status: next });
  }

  #warnings(spec: JsonObject): JsonObject[] {
    const paramKind = objectAt(spec, 'paramKind');
    const params = typeOf(this.#core.registry.findKind(textAt(paramKind, 'apiVersion'), textAt(paramKind, 'kind')));
    const compilers = this.#kinds(spec).map((served) => ({
      shown: `${served.info.group === '' ? '/' : ''}${served.groupVersion}, Kind=${served.info.kind}`,
      expressions: new PolicyExpressions(spec, { object: typeOf(served), params }),
    }));
    return objectsAt(spec, 'validations').flatMap((validation, index) =>
      ['expression', 'messageExpression'].flatMap((field) => {
        const source = textAt(validation, field);
        const problems = compilers.flatMap(({ shown, expressions }) => {
          const { compiled } = source === '' ? { compiled: undefined } : expressions.compile(source);
          return compiled?.ok === false ? [`${shown}: ${compiled.problem.replace('compilation failed: ', '')}\n`] : [];
        });
        const fieldRef = `spec.validations[${index}].${field}`;
        return problems.length === 0 ? [] : [{ fieldRef, warning: problems.join('\n') }];
      }),
    );
  }

  /** The kinds that the policy's rules name; rules with wildcards name none. */
  #kinds(spec: JsonObject): ServedResource[] {
    const found = new Set<ServedResource>();
    for (const rule of objectsAt(objectAt(spec, 'matchConstraints'), 'resourceRules')) {
      const [groups, versions, resources] = ['apiGroups', 'apiVersions', 'resources'].map((name) =>
        textsAt(rule, name),
      );
      for (const group of groups ?? []) {
        for (const version of versions ?? []) {
          for (const resource of resources ?? []) {
            const served = this.#core.registry.find(group, version, resource);
            if (served !== undefined) found.add(served);
          }
        }
      }
    }
    const key = ({ info: { group, version, kind } }: ServedResource): string => [group, version, kind].join(' ');
    return [...found].toSorted((a, b) => (key(a) < key(b) ? -1 : 1)).slice(0, maxKinds);
  }
}

function typeOf(served: ServedResource | undefined): CelType | undefined {
  return served?.schema === undefined ? undefined : nodeType(served.schema, served.info.kind);
}
