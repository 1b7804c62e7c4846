/**
 * The command in the operator's process under `k8sop dev`. It sends the files that it has loaded and the operator's manifests to its
 * parent, `operator-process.ts`, and starts the operator when the cluster is prepared.
 */
import { once } from 'node:events';
import inspector from 'node:inspector';
import nodeModule from 'node:module';
import { fileURLToPath } from 'node:url';
import type { KubeObject } from '@k8sop/builders';
import { loadOperator, type RunnableOperator, stopInterceptingRuns } from '@k8sop/builders/command';
import type { Election } from '@k8sop/operator';
import { type LeadershipGate } from '@k8sop/runtime';
import { openGate } from '@k8sop/runtime/internal';
import { type Command, messageOf } from '../command.ts';
import { webhookVariables } from './dev-webhooks.ts';
import { reportPrefix } from './reconcile-log.ts';
import { traceOperator } from './reconcile-trace.ts';

export type Message =
  { readonly loaded: string } | { readonly manifests: readonly KubeObject[] } | { readonly failed: string };

interface DevOperator extends RunnableOperator {
  probes(options: { readonly host: string }): DevOperator;
  withLeaderElection(by: Election | LeadershipGate): DevOperator;
}

export const operateCommand: Command = {
  usage: 'Internal: k8sop dev starts the operator with this command.\n',
  async run([file = '']) {
    const notifyParent = (message: Message): void => void process.send?.(message);
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM')); // the command was killed
    nodeModule.registerHooks({
      load: (url, context, next) => {
        if (url.startsWith('file:') && !url.includes('/node_modules/')) notifyParent({ loaded: fileURLToPath(url) });
        return next(url, context);
      },
    });
    try {
      const operator = (await loadOperator(file)) as DevOperator;
      const onWarning = (message: string): void =>
        void (message.startsWith('the manifests lack the CRD') && process.stderr.write(`k8sop dev: ${message}\n`));
      const { objects } = await operator.manifests({ onWarning });
      const prepared = once(process, 'message');
      Object.assign(process.env, webhookVariables(objects));
      notifyParent({ manifests: objects });
      await prepared;
      stopInterceptingRuns();
      traceOperator((message) => process.stdout.write(`${reportPrefix}${JSON.stringify(message)}\n`));
      const election = await localElection(objects);
      await operator.withLeaderElection(election).probes({ host: '127.0.0.1' }).run();
    } catch (error) {
      notifyParent({ failed: messageOf(error) });
    }
    inspector.close(); // otherwise Node waits for the debugger to disconnect, and the next process cannot have the port
  },
};

/** The process always leads. Only an operator with Raft, which its manifests deploy as a StatefulSet, gets `ctx.replicated`. */
async function localElection(manifests: readonly KubeObject[]): Promise<Election | LeadershipGate> {
  if (!manifests.some(({ kind }) => kind === 'StatefulSet')) return openGate;
  const { LocalRaft } = await import('@k8sop/operator/internal/plan');
  return new LocalRaft().election(openGate);
}
