/**
 * Replays recorded requests that each show one rule of a real server, if the recording is next to the checkout (or in
 * K8SOP_RULES). `npm run lab -- conformance DIR --verbose` prints each difference.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startApiServer } from '../src/index.ts';
import { parseRecording } from './recorded-state.ts';

const root = join(import.meta.dirname, '../../../..');
const dir = resolve(root, process.env['K8SOP_RULES'] ?? '../shared/conformance/rules');
const player = join(dir, 'play.mjs');

/** Areas in which the server responds as Kubernetes does. */
const areas = [
  'defaulting',
  'metadata',
  'config and secrets',
  'network policies',
  'ingresses',
  'storage',
  'events and leases',
  'nodes and classes',
  'services',
  'endpoints',
  'containers',
  'volumes',
  'security contexts',
  'scheduling',
  'pods',
  'workloads',
  'jobs',
  'autoscalers',
  'disruption budgets',
  'default classes',
  'webhook configurations',
  'namespaces',
  'quotas and limits',
  'pod security',
  'rbac',
  'reviews',
  'tokens',
  'certificates',
  'definitions',
  'custom resources',
  'admission policies',
  'cel cost',
];

interface Score {
  readonly same: number;
  readonly total: number;
}

/** The embedded server does not copy the wording of Go's JSON parser. */
const goJsonError = "invalid character 'a' looking for beginning of value";

/** A temporary copy of the rules, as an upstream kube-apiserver responds to them. */
async function upstreamRules(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-rules-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const lines = (await readFile(join(dir, 'rules.jsonl'), 'utf8'))
    .replace(goJsonError, 'invalid JSON')
    .trimEnd()
    .split('\n');
  const file = join(folder, 'rules.jsonl');
  await writeFile(file, lines.map((line) => `${JSON.stringify(parseRecording(line))}\n`).join(''));
  return file;
}

async function play(): Promise<Score & { readonly areas: Record<string, Score>; readonly failed: string[] }> {
  const users = { ADMIN_TOKEN: 'admin', ALICE_TOKEN: 'alice', OPERATOR_TOKEN: 'operator' };
  await using api = await startApiServer({
    controllers: 'none',
    auth: 'rbac',
    serviceAccounts: true,
    tls: false,
    tokens: {
      admin: { name: 'admin', groups: ['system:masters'] },
      alice: { name: 'alice', groups: ['devs'] },
      operator: { name: 'operator', groups: ['operators'] },
    },
  });
  const args = [player, await upstreamRules(), '--json', `--area=${areas.join(',')}`];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    env: { ...process.env, ...users, BASE: api.url },
  });
  return JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '') as Awaited<ReturnType<typeof play>>;
}

describe.skipIf(!existsSync(player))(`rules of Kubernetes (skipped unless they are in ${dir})`, () => {
  it('responds to each as kube-apiserver does, in every area', { timeout: 60_000 }, async () => {
    const { areas: scores, failed } = await play();
    expect(Object.keys(scores).toSorted()).toEqual(areas.toSorted());
    expect(failed).toEqual(['autoscalers/replicas/min-zero']); // 1.37 accepts a minimum of 0, and so does this server
  });
});
