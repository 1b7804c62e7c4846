/** Names the calls that would grant an operator the requests that its manifests forbid. For tests and `k8sop dev`. */

/** Requests for one kind, or for one of its subresources. */
export interface MissingUse {
  readonly kind: string;
  readonly subresource?: string | undefined;
  readonly verbs: readonly string[];
}

/** The requests of `ctx.apply`, which reads a child of an undeclared kind first. */
export const applyVerbs = ['get', 'create', 'patch'] as const;

/** Such as `.uses(Secret, ['get'])`. */
export function usesCall({ kind, verbs, subresource }: MissingUse): string {
  const list = [...new Set(verbs)].map((verb) => `'${verb}'`).join(', ');
  return `.uses(${kind}, [${list}]${subresource ? `, { subresource: '${subresource}' }` : ''})`;
}

/** A request does not show whether its object is a child, so the author chooses. */
export function declarationOf(use: MissingUse): string {
  const { kind, verbs, subresource } = use;
  if (subresource || !applyVerbs.some((verb) => verbs.includes(verb))) return usesCall(use);
  const owned = verbs.includes('delete') ? `{ kind: ${kind}, deletable: true }` : kind;
  return `.owns(${owned}) if it applies such children, or else ${usesCall(use)}`;
}
