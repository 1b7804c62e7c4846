/** Decides whether each change of a plan is as harmless as it looks: by the allow-list, the admission gates, and the real server. */
import { readBuiltin } from '@k8sop/apiserver/internal';
import { isCustom } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '@k8sop/runtime';
import type { DryRun, DryRunResult, WriteRequest } from '../input/server-dry-run.ts';
import { isDisruptive, note, pluralOf } from '../plan.ts';
import { type ObjectHistory, podTemplateOf, type WrittenObject } from '../observation/change-log.ts';
import type { AdmissionGates, Gate, PlannedWrite } from './admission-gates.ts';
import { type DraftFinding, uncertain } from './draft-finding.ts';
import type { Harmless } from './harmless.ts';
import { objectFinding } from './object-findings.ts';

export interface ChangedObject {
  readonly history: ObjectHistory;
  readonly written: WrittenObject | undefined;
  readonly finding: DraftFinding;
  /** The change may come from data that the plan lacks, or from a blocked call. */
  readonly isUncertain: boolean;
}

export interface Judges {
  readonly harmless: Harmless;
  readonly gates: AdmissionGates;
  /** Undefined without `--server-dry-run`. */
  readonly dryRun: DryRun | undefined;
  /** Why the cluster cannot judge writes to this kind before the rollout, if it cannot. */
  readonly obstacleTo: (object: KubeObject) => string | undefined;
  /** The names of the installed release's webhooks, which the rollout replaces. */
  readonly ownWebhooks: readonly string[];
}

interface Check {
  readonly write: PlannedWrite;
  readonly gates: readonly Gate[];
  /** Undefined for the pods of a workload, which its controller creates. */
  readonly requests: readonly WriteRequest[] | undefined;
  result?: DryRunResult | undefined;
}

interface Checked {
  readonly object: ChangedObject;
  readonly checks: readonly Check[];
}

/** Begins the finding of a gate. Each write that the gate may deny has a finding of its own. */
export const gateSummary: RegExp = /^may (change or )?deny the writes to /;
const dependsOnEarlierWrite = 'it depends on an earlier write, which a dry run does not store';

export async function writeFindings(changed: readonly ChangedObject[], judges: Judges): Promise<DraftFinding[]> {
  const checked = changed.map((object) => ({ object, checks: checksOf(object, judges.gates) }));
  const all = checked.flatMap(({ checks }) => checks);
  await askServer(
    checked.flatMap(({ object, checks }) => (object.isUncertain ? [] : checks)),
    judges,
  );
  const uses = Map.groupBy(
    all.flatMap(({ gates }) => gates),
    (gate) => gate,
  );
  /** Undefined if the server has accepted the write. */
  const uncertaintyOf = ({ result, requests }: Check, gate: Gate): string | undefined => {
    if (requests === undefined) return 'no dry run covers the pods of a workload';
    if (judges.dryRun === undefined) return 'check with --server-dry-run';
    if (result?.outcome !== 'accepted') return `no dry run: ${result?.reason ?? dependsOnEarlierWrite}`;
    if (requests.length > 1 || (gate.counts === true && uses.get(gate)?.length !== 1)) return dependsOnEarlierWrite;
    return result.asUser && gate.readsUser === true ? "the dry run was not sent as the operator's account" : undefined;
  };
  const open = new Map<Gate, { readonly kinds: Set<string>; readonly why: string }>();
  const isSure = (check: Check): boolean =>
    check.gates.every((gate) => uncertaintyOf(check, gate) === undefined) && !judges.gates.meetsOwnMutator(check.write);
  const findings = checked
    .flatMap((one) => withoutUndoneRestart(one, isSure))
    .flatMap(({ object, checks }) => {
      const { finding, isUncertain } = object;
      if (isUncertain) return [uncertain(finding)];
      const denial = checks.map(({ result }) => result).find((result) => result?.outcome === 'denied');
      if (denial !== undefined && 'reason' in denial) {
        return [
          { action: 'fails', subject: finding.subject, summary: denial.reason, fields: finding.fields } as DraftFinding,
        ];
      }
      let uncertainty: string | undefined;
      for (const check of checks) {
        for (const gate of check.gates) {
          const why = uncertaintyOf(check, gate);
          if (why === undefined) continue;
          const kinds = open.get(gate)?.kinds ?? new Set();
          open.set(gate, { kinds: kinds.add(pluralOf(check.write.object.kind)), why });
          uncertainty ??= `${gate.name} may ${verbOf(gate)} ${check.requests === undefined ? 'its pods' : 'it'}; ${why}`;
        }
      }
      const judged = judges.harmless.judge(asMutated(object, checks) ?? finding);
      const isSettled = uncertainty === undefined || isDisruptive(judged.action) || judged.action === 'unknown';
      return [isSettled ? judged : uncertain(judged, uncertainty)];
    });
  const ofGates = [...open].flatMap(([gate, { kinds, why }]) => {
    const summary = `may ${verbOf(gate)} the writes to ${[...kinds].sort().join(', ')}; ${why}`;
    return gate.subject === undefined ? [] : [note('unknown', summary, gate.subject)];
  });
  return [...findings, ...ofGates, ...judges.gates.gaps(all.map(({ write }) => write))];
}

function verbOf({ mutates }: Gate): string {
  return mutates === true ? 'change or deny' : 'deny';
}

function checksOf({ history, written }: ChangedObject, gates: AdmissionGates): Check[] {
  const { before, last: object, exists, templateChanges } = history;
  const isNew = before?.metadata.uid !== object.metadata.uid;
  const checks = [...(written?.requests ?? [])].map(([resource, requests]): Check => {
    const operation = isNew && !resource.includes('/') ? 'CREATE' : exists ? 'UPDATE' : 'DELETE';
    const write = { object, before, resource, operation } as const;
    return { write, requests, gates: gates.of(write) };
  });
  const template = podTemplateOf(object);
  const hasNewPods = isNew || templateChanges > 0 || hasMoreReplicas(history);
  if (template === undefined || !hasNewPods || isCustom(object)) return checks;
  const metadata = { namespace: object.metadata.namespace ?? '', labels: template.metadata?.labels ?? {} };
  const write = { object: { apiVersion: 'v1', kind: 'Pod', metadata }, resource: 'pods', operation: 'CREATE' } as const;
  return [...checks, { write, requests: undefined, gates: gates.of(write) }];
}

/** Sends the first write to each resource. Later ones were made for an object that the cluster does not have. */
async function askServer(checks: readonly Check[], { dryRun, obstacleTo, ownWebhooks }: Judges): Promise<void> {
  if (dryRun === undefined) return;
  const sent: Check[] = [];
  for (const check of checks) {
    const reason = obstacleTo(check.write.object);
    if (reason !== undefined) check.result = { outcome: 'unchecked', reason };
    else if (check.requests?.[0] !== undefined) sent.push(check);
  }
  const results = await dryRun(sent.flatMap(({ requests = [] }) => requests.slice(0, 1)));
  for (const [index, check] of sent.entries()) {
    const result = results[index];
    const isOwn = result?.outcome === 'denied' && ownWebhooks.some((name) => result.reason.includes(`"${name}"`));
    check.result = isOwn ? { outcome: 'unchecked', reason: "the installed release's webhook denies it" } : result;
  }
}

/**
 * A mutator of the cluster may turn the applied pod template back into the present one, as GKE Autopilot does with small requests. If the
 * object's only write came back like that, no pods restart, and the response is judged instead. Empty if nothing else changes.
 */
function withoutUndoneRestart({ object, checks }: Checked, isSure: (check: Check) => boolean): readonly Checked[] {
  const { history, written, finding } = object;
  const [only, ...others] = checks.filter(({ requests }) => requests !== undefined);
  const returned = only?.result?.outcome === 'accepted' ? only.result.object : undefined;
  if (finding.action !== 'restarts' || only === undefined || returned === undefined) return [{ object, checks }];
  const isBelieved = others.length === 0 && only.gates.some(({ mutates }) => mutates) && isSure(only);
  if (!isBelieved || !sameJson(podTemplateOf(history.before), podTemplateOf(returned))) return [{ object, checks }];
  const actual = { ...endingIn(history, returned), between: [] };
  const rest = objectFinding(actual, written);
  if (rest === undefined) return [];
  return [{ object: { ...object, history: actual, finding: rest }, checks: hasMoreReplicas(actual) ? checks : [only] }];
}

function hasMoreReplicas({ before, last }: ObjectHistory): boolean {
  return Object(last).spec?.replicas > Object(before).spec?.replicas;
}

/** The finding for the object that the real server returned, if a webhook or policy may have changed it. */
function asMutated({ history, written, finding }: ChangedObject, checks: readonly Check[]): DraftFinding | undefined {
  const { result, gates = [] } = checks.find(({ write }) => !write.resource.includes('/')) ?? {};
  if (result?.outcome !== 'accepted' || result.object === undefined || isDisruptive(finding.action)) return undefined;
  if (!gates.some(({ mutates }) => mutates) || !history.exists) return undefined;
  return objectFinding(endingIn(history, result.object), written);
}

/** `history`, as if its write had the result that the real server has `returned`. Like the copy, it gets the embedded server's defaults. */
function endingIn(history: ObjectHistory, returned: KubeObject): ObjectHistory {
  const last = { ...readBuiltin(returned), status: Object(history.last).status };
  const templateChanges = Number(!sameJson(podTemplateOf(history.before), podTemplateOf(last)));
  const fewestReplicas = Object(last).spec?.replicas ?? history.fewestReplicas;
  return { ...history, last, templateChanges, fewestReplicas };
}
