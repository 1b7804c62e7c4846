/**
 * Scores the embedded API server against recorded responses of a real kube-apiserver.
 *
 *     npm run lab -- conformance DIR [--group g] [--verbose] [--json]
 *
 * Without arguments, it runs the `*.conformance.test.ts` files, which read `../shared/conformance`.
 *
 * DIR holds transcripts or rules. Next to transcripts is `recorder/` with record.mjs (plays the same steps against any
 * server) and compare.mjs (normalises what is volatile and prints each difference). Rules (`rules.jsonl`) bring their
 * play.mjs, and their areas are the groups. The scripts run unchanged. The last line under
 * `--json` is `{"groups":{g:[same,total]},"same":n,"total":n}`; a step that was not played counts in `total`. Exit 0
 * whenever there is a score, 2 with a sentence when there is no data or the arguments are wrong.
 */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startApiServer } from '@k8sop/apiserver';
import { type ConformanceScore, parseRulesScore, parseScore } from './conformance-score.ts';

const recordingLimitMs = 8 * 60_000;

function fail(sentence: string): never {
  console.error(`conformance: ${sentence}`);
  process.exit(2);
}

function readArguments(): { dir: string; group: string | undefined; verbose: boolean; json: boolean } {
  try {
    const { positionals, values } = parseArgs({
      allowPositionals: true,
      options: { group: { type: 'string' }, verbose: { type: 'boolean' }, json: { type: 'boolean' } },
    });
    const [dir] = positionals;
    if (dir === undefined || positionals.length > 1) throw new Error('name exactly one directory of transcripts');
    return { dir: resolve(dir), group: values.group, verbose: values.verbose === true, json: values.json === true };
  } catch (error) {
    return fail(
      `${(error as Error).message}; usage: npm run lab -- conformance DIR [--group NAME] [--verbose] [--json]`,
    );
  }
}

/** Runs one of the data's own scripts and returns its standard output, whatever its exit code. */
function play(script: string, args: string[], env: NodeJS.ProcessEnv, cwd: string): Promise<string> {
  return new Promise((done, reject) => {
    const child = spawn(process.execPath, [script, ...args], { env, cwd, stdio: ['ignore', 'pipe', 'inherit'] });
    const timer = setTimeout(() => child.kill('SIGKILL'), recordingLimitMs);
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    child.once('error', reject);
    child.once('close', () => {
      clearTimeout(timer);
      done(output);
    });
  });
}

interface Played {
  readonly text: string;
  readonly score: ConformanceScore;
}

/** Plays one request for each rule; `play.mjs` compares the responses itself. */
async function playRules(env: NodeJS.ProcessEnv, scratch: string): Promise<Played> {
  const area = group === undefined ? [] : [`--area=${group}`];
  const text = await play(join(dir, 'play.mjs'), ['--json', ...area, ...(verbose ? ['--verbose'] : [])], env, scratch);
  return { text: text.trimEnd().split('\n').slice(0, -1).join('\n'), score: parseRulesScore(text) };
}

async function playTranscripts(env: NodeJS.ProcessEnv, scratch: string): Promise<Played> {
  const candidate = join(scratch, 'candidate');
  const played = await play(join(recorder, 'record.mjs'), [], { ...env, OUT: candidate, ONLY: group ?? '' }, scratch);
  if (verbose) console.error(played);
  const only = group === undefined ? [] : [`--group=${group}`];
  const options = [dir, candidate, ...only, ...(verbose ? ['--verbose'] : [])];
  const text = await play(join(recorder, 'compare.mjs'), options, process.env, scratch);
  return { text, score: parseScore(text) };
}

/** @returns the exit code of the tests */
function runTests(): number {
  const recordings = resolve(import.meta.dirname, '../../../shared/conformance');
  const isElsewhere = 'K8SOP_RULES' in process.env || 'K8SOP_STATES' in process.env;
  if (!isElsewhere && !existsSync(recordings)) {
    fail(
      `these tests need recordings of real servers, which are not part of the repository (looked in ${recordings}); run npm run lab -- fidelity, which compares with a running control plane instead`,
    );
  }
  const reporters = ['--reporter=default', '--reporter=json', '--outputFile.json=results/conformance.json'];
  return spawnSync('vitest', ['run', '--project=conformance', ...reporters], { stdio: 'inherit' }).status ?? 1;
}

const hasArguments = process.argv.length > 2;
if (!hasArguments) process.exit(runTests());

const { dir, group, verbose, json } = readArguments();
const recorder = join(dirname(dir), 'recorder');
const hasRules = existsSync(join(dir, 'rules.jsonl'));
if (!hasRules && !existsSync(join(dir, 'index.json'))) {
  fail(
    `no transcripts or rules in ${dir} (index.json and rules.jsonl are missing); name a directory of recorded responses`,
  );
}
for (const script of hasRules
  ? [join(dir, 'play.mjs')]
  : ['record.mjs', 'compare.mjs'].map((name) => join(recorder, name))) {
  if (!existsSync(script)) fail(`${script} is missing; it plays or compares the steps`);
}

const scratch = await mkdtemp(join(tmpdir(), 'k8sop-conformance-'));
try {
  await using api = await startApiServer({
    controllers: 'none',
    auth: 'rbac',
    serviceAccounts: true,
    tokens: {
      'admin-token': { name: 'admin', uid: 'admin', groups: ['system:masters'] },
      'alice-token': { name: 'alice', uid: 'alice', groups: ['devs'] },
      'operator-token': { name: 'operator', uid: 'operator', groups: ['operators'] },
    },
  });
  const ca = join(scratch, 'ca.crt');
  await writeFile(ca, api.ca);
  const users = { ADMIN_TOKEN: 'admin-token', ALICE_TOKEN: 'alice-token', OPERATOR_TOKEN: 'operator-token' };
  // the recorder asks this process to compact old revisions, as it would ask etcd
  process.on('SIGUSR2', () => api.compact());
  const env = { ...process.env, BASE: api.url, CA: ca, COMPACT_PID: `${process.pid}`, ...users };
  const { text, score } = await (hasRules ? playRules : playTranscripts)(env, scratch);
  if (score.total === 0) fail(`nothing to compare: ${group === undefined ? dir : `no group "${group}" in ${dir}`}`);
  if (json) {
    console.error(text);
    console.log(JSON.stringify(score));
  } else {
    console.log(text);
  }
} finally {
  await rm(scratch, { recursive: true, force: true });
}
