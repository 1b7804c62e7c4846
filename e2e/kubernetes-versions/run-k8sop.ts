/** Runs a command of `k8sop` on `store-operator.ts`, as a process. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { k8sopArguments } from '../harness/package-sources.ts';

export function runK8sop(
  kubeconfig: string,
  command: string,
  ...flags: readonly string[]
): Promise<{ readonly code: number | null; readonly output: string }> {
  const operator = join(import.meta.dirname, 'store-operator.ts');
  const args = [...k8sopArguments, command, operator, '--kubeconfig', kubeconfig];
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [...args, ...flags], (_, out, err) =>
      resolve({ code: child.exitCode, output: out + err }),
    );
  });
}
