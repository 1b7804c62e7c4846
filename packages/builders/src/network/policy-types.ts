/** Kubernetes enforces a NetworkPolicy's rules only in the directions that `policyTypes` lists. */
import type { V1NetworkPolicy, V1NetworkPolicySpec } from '../gen/networking.k8s.io/v1.ts';
import type { Guarantee } from '../limits/guarantee.ts';
import { sameJson } from '../syntax/same-json.ts';

type PolicyType = 'Ingress' | 'Egress';

/** The directions that a spec names, or else those that the API server fills in. */
export function isolatedBy({ policyTypes, egress }: V1NetworkPolicySpec = {}): readonly string[] {
  if (policyTypes?.length) return policyTypes;
  return egress?.length ? ['Ingress', 'Egress'] : ['Ingress'];
}

/** The direction of a typed call is isolated, unless a later edit sets `policyTypes`. */
export function enforcesTypedRules(type: PolicyType): Guarantee<V1NetworkPolicy> {
  return ({ finished, probe }) => {
    if (isolates(finished, type) || !isolates(probe(isolateBoth), type)) return undefined;
    return {
      name: 'K8SOP_LOST_LIMIT/policy-type-removed',
      problem: `an edit runs after the typed calls and removes ${type} from policyTypes, so the policy leaves all ${type.toLowerCase()} open`,
      remedy:
        'To enforce the rules, make the typed calls on NetworkPolicy.from(edited.toJSON()); to leave it open, set spec.policyTypes last',
    };
  };
}

/** The derived `policyTypes` does not disable the rules that an edit sets for the other direction. */
export function enforcesEditedRules(type: PolicyType): Guarantee<V1NetworkPolicy> {
  const direction = directionOf(type);
  return ({ finished, typed, isEdited, probe }) => {
    const rules = finished.spec?.[direction];
    if (!isEdited || rules === undefined || isolates(finished, type)) return undefined;
    if (type === 'Egress' && rules.length === 0) return undefined; // it isolates nothing without policyTypes either
    if (sameJson(rules, typed.spec?.[direction]) || !isolates(probe(isolateBoth, 0), type)) return undefined;
    return {
      name: 'K8SOP_LOST_LIMIT/policy-type-missing',
      problem: `an edit sets spec.${direction}, but policyTypes lacks ${type}, so the policy leaves all ${direction} open`,
      remedy: `To enforce these rules, call .denyAll${type}() before that edit; to leave it open, set spec.policyTypes last`,
    };
  };
}

/** `.denyAllIngress()` and `.denyAllEgress()` leave no rule of an earlier edit. */
export function removesEarlierRules(type: PolicyType): Guarantee<V1NetworkPolicy> {
  const direction = directionOf(type);
  return ({ finished, typed, isEdited, probe }) => {
    const rules = finished.spec?.[direction] ?? [];
    if (!isEdited || rules.length === 0) return undefined;
    const probed = probe(
      (draft) => (draft.spec = { ...draft.spec, [direction]: structuredClone(typed.spec?.[direction]) }),
    );
    if (probed === undefined || sameJson(probed.spec?.[direction], rules)) return undefined;
    return {
      name: 'K8SOP_LOST_LIMIT/deny-all-after-edit',
      problem: `.denyAll${type}() does not remove the rules of an earlier edit, because edits run last`,
      remedy: 'To remove them, omit them from that edit; to keep them, move the call before the edit',
    };
  };
}

function directionOf(type: PolicyType): 'ingress' | 'egress' {
  return type === 'Ingress' ? 'ingress' : 'egress';
}

function isolates(policy: V1NetworkPolicy | undefined, type: PolicyType): boolean {
  return policy !== undefined && isolatedBy(policy.spec).includes(type);
}

/** Keeps the order, because a JSON patch removes an item by its index. */
function isolateBoth(draft: V1NetworkPolicy): void {
  const policyTypes = new Set([...isolatedBy(draft.spec), 'Ingress', 'Egress']);
  draft.spec = { ...draft.spec, policyTypes: [...policyTypes] };
}
