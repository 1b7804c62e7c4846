/** Separates what an upgrade causes from what the installed release would do anyway. */
import { gateSummary } from './findings/write-findings.ts';
import { type Finding, note, type Plan, planOf } from './plan.ts';

/** UIDs and times, which differ between two simulations of one release. */
const generated = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT\d\d:\d\d:[\d.]+Z/g;

/**
 * `plan` without the findings that `baseline` has too, with the same fields and values. Both must come from one snapshot and one
 * `startMs`. An `unknown` finding stays unless it is about a predicted write: two releases can differ where the plan sees neither. A
 * `resumes` stays too, because the baseline runs on this version of k8sop, and the installed one may obey every pause.
 */
export function withoutBaseline(plan: Plan, baseline: Plan): Plan {
  const { findings, ...facts } = plan;
  const crd = baseline.findings.find(({ subject, object }) => subject?.kind === 'CustomResourceDefinition' && !object);
  if (crd !== undefined) {
    const summary = 'the baseline has another CRD than the cluster, so it was ignored; pass the installed release';
    return planOf(facts, [...findings, note('unknown', summary, crd.subject)]);
  }
  const isAboutWrite = ({ action, object, summary }: Finding): boolean =>
    action !== 'unknown' || object !== undefined || gateSummary.test(summary);
  const routine = new Set(baseline.findings.filter((one) => isAboutWrite(one) && one.action !== 'resumes').map(keyOf));
  const rest = findings.filter((finding) => !routine.has(keyOf(finding)));
  return { ...planOf(facts, rest), inBaseline: findings.length - rest.length };
}

function keyOf({ action, subject, summary, fields }: Finding): string {
  return JSON.stringify(subject) + JSON.stringify([action, summary, fields]).replaceAll(generated, '');
}
