/**
 * Checks the framework's guarantees on any cluster.
 *
 *     npm run lab -- cluster-check --kubeconfig FILE            one line per check; exits with 1 if one fails
 *     npm run lab -- cluster-check --kubeconfig FILE --json     the same, and stdout ends in one JSON line
 */
import { parseArgs } from 'node:util';
import { isRuntimeError, isStatusError } from '@k8sop/runtime';
import { Storyteller } from '../harness/storyteller.ts';
import { endOfExperiment } from '../harness/end-of-experiment.ts';
import { promises } from './guarantees.ts';
import { CannotStart, label, Site } from './site.ts';

const checkLimitMs = 120_000;

interface Result {
  readonly name: string;
  readonly ok: boolean;
  readonly ms: number;
  readonly error?: string;
}

const usage = 'usage: npm run lab -- cluster-check --kubeconfig FILE [--json]';
const options = readOptions();
const over = endOfExperiment(() => process.exit(1));
const storyteller = new Storyteller((line) => (options.json ? console.error : console.log)(line), checkLimitMs, over);
const results: Result[] = [];
let site: Site | undefined;

try {
  site = await Site.open(options.kubeconfig);
} catch (error) {
  console.error(`cluster-check: ${obstacle(error)}`);
  process.exit(2);
}
for (const [name, check] of Object.entries(promises))
  if (!over.aborted) results.push(await runCheck(site, name, check));
const ok = (await cleanUp(site)) && !over.aborted && results.every((result) => result.ok);
if (options.json) console.log(JSON.stringify({ ok, promises: results }));
process.exit(ok ? 0 : 1); // abandons whatever an interrupted check still waits for

async function runCheck(on: Site, name: string, check: (site: Site) => Promise<string>): Promise<Result> {
  const fromMs = performance.now();
  const tookMs = (): number => Math.round(performance.now() - fromMs);
  try {
    await storyteller.step(name, async () => ({ tells: await check(on), ms: tookMs() }));
    return { name, ok: true, ms: tookMs() };
  } catch (error) {
    const { message } = error as Error;
    storyteller.say(`  ${name.padEnd(9)} ${over.aborted ? '' : 'BROKEN: '}${message}`);
    return { name, ok: false, ms: tookMs(), error: message };
  }
}

/** Whether nothing of the check is left in the cluster. */
async function cleanUp(from: Site): Promise<boolean> {
  try {
    await from[Symbol.asyncDispose]();
    return true;
  } catch (error) {
    const remedy = `a later run removes the rest, and so does kubectl delete crd,namespace -l ${label}`;
    console.error(`cluster-check: not everything could be removed: ${(error as Error).message}; ${remedy}`);
    return false;
  }
}

/** One sentence on why the check cannot start. */
function obstacle(error: unknown): string {
  const cause = error instanceof SuppressedError ? (error.suppressed as unknown) : error;
  if (isStatusError(cause, 403)) {
    return `${cause.message}; name a kubeconfig whose user may create CRDs, namespaces and roles`;
  }
  if (cause instanceof DOMException && cause.name === 'TimeoutError') {
    return 'the cluster does not respond in time; check kubectl get --raw /readyz?verbose';
  }
  if (cause instanceof CannotStart || isRuntimeError(cause) || isStatusError(cause)) return cause.message;
  throw cause;
}

function readOptions(): { readonly kubeconfig: string; readonly json: boolean } {
  try {
    const { values } = parseArgs({ options: { kubeconfig: { type: 'string' }, json: { type: 'boolean' } } });
    const { kubeconfig = '', json = false } = values;
    if (kubeconfig !== '') return { kubeconfig, json };
    console.error(`cluster-check: --kubeconfig is missing; ${usage}`);
  } catch (error) {
    console.error(`cluster-check: ${(error as Error).message}; ${usage}`);
  }
  process.exit(2);
}
