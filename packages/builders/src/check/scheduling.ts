/** Where pods may run: affinity, tolerations, spreading. */
import type { Report } from '../builder-error.ts';
import type {
  V1Affinity,
  V1NodeSelectorRequirement,
  V1NodeSelectorTerm,
  V1PodAffinityTerm,
  V1PodSpec,
  V1Toleration,
  V1TopologySpreadConstraint,
} from '../gen/core/v1.ts';
import { checkDuplicates } from './duplicates.ts';
import { checkSelector, keyProblem, valueProblem } from './label-syntax.ts';
import { checkName, dnsLabel } from './names.ts';
import { checkWhole } from './numbers.ts';

/** Reports what the API rejects in the scheduling of a pod. */
export function checkScheduling(spec: Partial<V1PodSpec>, path: string, report: Report): void {
  const { affinity, tolerations = [], topologySpreadConstraints: spreads = [], schedulingGates, nodeName } = spec;
  if (affinity) checkAffinity(affinity, `${path}.affinity`, report);
  for (const [index, toleration] of tolerations.entries()) {
    checkToleration(toleration, `${path}.tolerations[${index}]`, report);
  }
  const at = `${path}.topologySpreadConstraints`;
  for (const [index, spread] of spreads.entries()) checkSpread(spread, `${at}[${index}]`, report);
  const keyOf = ({ topologyKey, whenUnsatisfiable }: V1TopologySpreadConstraint): string =>
    `${topologyKey} ${whenUnsatisfiable}`;
  checkDuplicates(spreads, keyOf, 'constraint', at, report);
  checkDuplicates(schedulingGates, ({ name }) => name, 'gate', `${path}.schedulingGates`, report);
  if (nodeName && schedulingGates?.length) {
    report('CONFLICT', `${path}.nodeName`, 'a pod with scheduling gates must not name a node');
  }
}

function checkAffinity({ nodeAffinity, podAffinity, podAntiAffinity }: V1Affinity, path: string, report: Report): void {
  const required = nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const at = `${path}.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms`;
  if (required && !required.nodeSelectorTerms?.length) report('REQUIRED', at, 'at least one term is required');
  for (const [index, term] of (required?.nodeSelectorTerms ?? []).entries()) {
    checkNodeTerm(term, `${at}[${index}]`, report);
  }
  for (const [index, term] of (nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
    const place = `${path}.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[${index}]`;
    checkNodeTerm(term.preference ?? {}, `${place}.preference`, report);
    checkWhole(term.weight, `${place}.weight`, report, 1, 100);
  }
  for (const [name, pods] of Object.entries({ podAffinity, podAntiAffinity })) {
    for (const [index, term] of (pods?.requiredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
      checkPodTerm(term, `${path}.${name}.requiredDuringSchedulingIgnoredDuringExecution[${index}]`, report);
    }
    for (const [index, term] of (pods?.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
      const place = `${path}.${name}.preferredDuringSchedulingIgnoredDuringExecution[${index}]`;
      if (term.podAffinityTerm) checkPodTerm(term.podAffinityTerm, `${place}.podAffinityTerm`, report);
      checkWhole(term.weight, `${place}.weight`, report, 1, 100);
    }
  }
}

function checkNodeTerm({ matchExpressions = [] }: V1NodeSelectorTerm, path: string, report: Report): void {
  for (const [index, requirement] of matchExpressions.entries()) {
    checkNodeRequirement(requirement, `${path}.matchExpressions[${index}]`, report);
  }
}

const valueCounts: Readonly<Record<string, (count: number) => boolean>> = {
  In: (count) => count > 0,
  NotIn: (count) => count > 0,
  Exists: (count) => count === 0,
  DoesNotExist: (count) => count === 0,
  Gt: (count) => count === 1,
  Lt: (count) => count === 1,
};

function checkNodeRequirement(
  { key, operator, values = [] }: V1NodeSelectorRequirement,
  path: string,
  report: Report,
): void {
  const problem = keyProblem(key ?? '');
  if (problem !== undefined) report('LABEL', `${path}.key`, problem);
  if (valueCounts[operator]?.(values.length) !== false) return;
  report('LABEL', `${path}.values`, `${operator} cannot have ${values.length} values`);
}

function checkPodTerm(term: V1PodAffinityTerm, path: string, report: Report): void {
  checkSelector(term.labelSelector, `${path}.labelSelector`, report);
  checkSelector(term.namespaceSelector, `${path}.namespaceSelector`, report);
  if (!term.topologyKey) report('REQUIRED', `${path}.topologyKey`, 'name a node label, such as kubernetes.io/hostname');
  for (const [index, namespace] of (term.namespaces ?? []).entries()) {
    checkName(namespace, dnsLabel, `${path}.namespaces[${index}]`, report);
  }
  const both = term.matchLabelKeys?.find((key) => term.mismatchLabelKeys?.includes(key));
  if (both !== undefined) report('CONFLICT', `${path}.matchLabelKeys`, `"${both}" is also in mismatchLabelKeys`);
}

function checkToleration(toleration: V1Toleration, path: string, report: Report): void {
  const { key, operator = 'Equal', value, effect, tolerationSeconds } = toleration;
  const problem = key ? keyProblem(key) : undefined;
  if (problem !== undefined) report('LABEL', `${path}.key`, problem);
  if (!key && operator !== 'Exists') report('REQUIRED', `${path}.key`, 'an empty key needs the operator Exists');
  if (operator === 'Exists' && value) report('CONFLICT', `${path}.value`, 'the operator Exists must have no value');
  const wrong = operator === 'Equal' ? valueProblem(value ?? '') : undefined;
  if (wrong !== undefined) report('LABEL', `${path}.value`, wrong);
  if (tolerationSeconds !== undefined && effect !== 'NoExecute') {
    report('CONFLICT', `${path}.tolerationSeconds`, 'tolerationSeconds needs the effect NoExecute');
  }
}

function checkSpread(spread: V1TopologySpreadConstraint, path: string, report: Report): void {
  checkWhole(spread.maxSkew, `${path}.maxSkew`, report, 1);
  checkWhole(spread.minDomains, `${path}.minDomains`, report, 1);
  if (!spread.topologyKey)
    report('REQUIRED', `${path}.topologyKey`, 'name a node label, such as kubernetes.io/hostname');
  if (spread.minDomains !== undefined && spread.whenUnsatisfiable !== 'DoNotSchedule') {
    report('CONFLICT', `${path}.minDomains`, 'minDomains needs whenUnsatisfiable: DoNotSchedule');
  }
  checkSelector(spread.labelSelector, `${path}.labelSelector`, report);
}
