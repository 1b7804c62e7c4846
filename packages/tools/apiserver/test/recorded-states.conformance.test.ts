/**
 * Replays scenarios that were recorded from a real controller manager, if the recording is next to the checkout (or in
 * K8SOP_STATES): rollouts, stuck and undone ones too, jobs with retries, cron jobs, claims, deletions.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { differences, parseRecording, type RecordedState } from './recorded-state.ts';

const given = process.env['K8SOP_STATES'] ?? '../shared/conformance/kube-controller-manager-1.36.2';
const recorded = resolve(import.meta.dirname, '../../../..', given);
const scripts = join(dirname(recorded), 'recorder');
const player = join(import.meta.dirname, 'fixtures/play-recorded-states.ts');

/** Known differences, and their reasons. */
const known: Readonly<Record<string, string>> = {
  'ns-root-ca': 'has an annotation that describes it',
  'deploy-available-table': 'has other texts about the columns',
  'deploy-rolled-out': 'the old pods have not gone yet: here a rollout takes no time',
  'deploy-rolled-rs': 'the same',
  'clusterrole-aggregated': 'rules are applied there, not updated',
  'quota-status': 'that cluster has a ConfigMap more in each namespace',
  'all-events': 'that cluster has an event of its own',
  'scale-down-to-zero': 'there, no manager owns a number of replicas that is 0',
  'statefulset-revisions': 'the data of a revision are owned as a whole',
};

/** By name. The states that only a watch shows, and how often, differ from run to run. */
async function statesIn(folder: string): Promise<Map<string, RecordedState>> {
  const files = (await readdir(folder)).filter((name) => /^\d/.test(name));
  const states = await Promise.all(
    files.map(async (name) => parseRecording(await readFile(join(folder, name), 'utf8')) as RecordedState),
  );
  return new Map(states.filter(({ response }) => response.events === undefined).map((state) => [state.name, state]));
}

interface Comparison {
  readonly name: string;
  readonly differences: readonly string[];
}

function compare(wanted: ReadonlyMap<string, RecordedState>, states: ReadonlyMap<string, RecordedState>): Comparison[] {
  return [...wanted].flatMap(([name, state]) => {
    const answered = states.get(name);
    return answered === undefined ? [] : [{ name, differences: differences(state, answered) }];
  });
}

const isUnknown = ({ name, differences: found }: Comparison): boolean => found.length > 0 && known[name] === undefined;

describe.skipIf(!existsSync(recorded))(`recorded workloads (skipped unless they lie in ${recorded})`, () => {
  it.each([
    { script: 'controllers.mjs', least: 40 },
    { script: 'workloads.mjs', least: 30 },
  ])('of $script reach the same states', { timeout: 120_000 }, async ({ script, least }) => {
    const folder = await mkdtemp(join(tmpdir(), 'k8sop-states-'));
    const environment = { ...process.env, OUT: folder };
    const conditions = '--conditions=@k8sop/source';
    await promisify(execFile)(process.execPath, [conditions, player, join(scripts, script)], { env: environment });
    const [wanted, states] = [await statesIn(recorded), await statesIn(folder)];
    await rm(folder, { recursive: true });
    const compared = compare(wanted, states);
    expect(compared.length).toBeGreaterThanOrEqual(least);
    expect(compared.filter(isUnknown)).toEqual([]);
  });
});
