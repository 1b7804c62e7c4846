/** Runs `k8sop plan` as a user does. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { k8sopArguments } from '../e2e/harness/package-sources.ts';

const nextRelease = fileURLToPath(new URL('next-release.ts', import.meta.url));

/** Resolves with the plan as the command prints it. */
export async function planNextRelease(kubeconfig: string, signal: AbortSignal): Promise<string> {
  const args = ['plan', nextRelease, '--kubeconfig', kubeconfig, '--env', 'LOG_FORMAT=json'];
  return (await promisify(execFile)(process.execPath, [...k8sopArguments, ...args], { signal })).stdout;
}
