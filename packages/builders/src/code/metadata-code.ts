/** The first calls of every object's code: identity, metadata, and selectors. */
import type { V1LabelSelector } from '../gen/meta/v1.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { filled } from './container-code.ts';
import { type Argument, Expression } from './expression.ts';

/** An object of `T` that has all required fields. */
export type Complete<T> = KubeObject & {
  readonly spec: NonNullable<T extends { spec?: infer Spec } ? Spec : never>;
};

/** Identity and metadata. */
export function objectCode(target: string, { metadata }: KubeObject, args: readonly Argument[] = []): Expression {
  return new Expression(target, [metadata.name, ...args])
    .call('namespace', metadata.namespace)
    .call('annotations', metadata.annotations)
    .call('labels', metadata.labels);
}

/** A selector as builders accept it; undefined if it is the `{ app: name }` that they fill in. */
export function selectorCode({ matchLabels = {}, matchExpressions = [] }: V1LabelSelector, name?: string): Argument {
  const isDefault = name !== undefined && Object.keys(matchLabels).length === 1 && matchLabels['app'] === name;
  if (matchExpressions.length === 0) return isDefault ? undefined : matchLabels;
  return new Expression('Selector', [{ ...filled({ matchLabels: filled(matchLabels) }), matchExpressions }]);
}
