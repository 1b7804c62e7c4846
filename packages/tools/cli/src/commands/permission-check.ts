/** For `manifests` and `deploy`: finds discarded calls, and the calls of `ctx` that the declarations do not allow. No handler runs. */
import { realpathSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import {
  writesUndeclaredChild,
  type ContextCall,
  missingChildrenWarnings,
  missingDeclarationFor,
  requiresDeclarations,
} from '@k8sop/operator/internal/plan';
import { Manager, Operator, RuntimeError } from '@k8sop/operator';
import { configAbove } from './config-above.ts';
import { type ModuleCalls, moduleCalls } from './module-calls.ts';

/**
 * Most calls of `ctx` get only warnings, because types cannot prove that they run, and a test fails if they do.
 * @throws RuntimeError `OPTION_INVALID` for a discarded call, such as `operator.namespaces('a');`, and for an undeclared child of a
 * controller that declares no writes, which would first fail in the cluster
 */
export function forbiddenCallWarnings(file: string, operator: object): readonly string[] {
  const found = callsIn(file);
  const discarded = (found?.discarded ?? []).map((one) => `${relative('.', one.file)}:${one.line}: ${one.message}`);
  if (discarded.length > 0) throw new RuntimeError('OPTION_INVALID', discarded.join('\n'));
  // The declarations of another copy of k8sop, or of an author's wrapper, cannot be read.
  if (!(operator instanceof Operator || operator instanceof Manager)) return [];
  const calls = requiresDeclarations(operator) ? found?.ofContext : undefined;
  if (calls === undefined) return missingChildrenWarnings(operator);
  const lines = calls.flatMap((call) => {
    const declaration = missingDeclarationFor(operator, call, calls);
    return declaration === undefined ? [] : [lineOf(call, declaration)];
  });
  if (lines.length === 0) return [];
  const problem = "the operator's declarations do not allow these calls, so they fail if they run";
  const exemption =
    'If a call never runs in this installation, write ctx.apply<KubeObject>(…) or ctx.applyAll<KubeObject[]>(…), or its kind as AnyKind';
  const message = [problem, ...new Set(lines), exemption].join('\n  ');
  if (calls.some((call) => writesUndeclaredChild(operator, call))) throw new RuntimeError('OPTION_INVALID', message);
  return [message];
}

/** Undefined if the project has no TypeScript, or no configuration that includes the module. */
function callsIn(file: string): ModuleCalls | undefined {
  try {
    const module = realpathSync(file);
    const config = configAbove(dirname(module));
    return config === undefined ? undefined : moduleCalls(config, module);
  } catch {
    return undefined;
  }
}

function lineOf({ file, line, method, within, kind, owner }: ContextCall, declaration: string): string {
  const operator = owner === undefined ? 'the operator' : `the operator of ${owner}`;
  const article = /^[AEIO]/.test(kind) ? 'an' : 'a';
  return `${relative('.', file)}:${line}: ctx.${within ?? method} of ${article} ${kind}: ${operator} needs ${declaration}`;
}
