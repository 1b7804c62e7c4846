/** Reports the calls that Node's permission model blocks, and blocks `node:sqlite`, which the model does not cover. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { utimesSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { blockedCall } from './network-guard.ts';

const deniedCalls: Readonly<Record<string, string>> = {
  FileSystemWrite: 'writing',
  FileSystemRead: 'reading',
  ChildProcess: 'starting',
  WorkerThreads: 'a worker thread',
};
/** Module resolution and k8sop itself look for these files and do without them. */
const optionalFile = /node_modules|package\.json$|^\/etc\/resolv\.conf$|serviceaccount\/namespace$/;

/** `onBlocked` is called synchronously, with a string such as `writing /data/a`. */
export function guardPermissions(onBlocked: (call: string) => void): void {
  for (const scope of ['fs', 'child', 'worker', 'inspector', 'wasi']) {
    subscribe(`node:permission-model:${scope}`, (message) => {
      const { permission = '', resource = '' } = message as {
        readonly permission?: string;
        readonly resource?: string;
      };
      if (permission === 'FileSystemRead' && optionalFile.test(resource)) return;
      onBlocked(`${deniedCalls[permission] ?? permission} ${resource}`.trim());
    });
  }
  const blocked = (call: string) =>
    function (): never {
      onBlocked(call);
      throw blockedCall(call);
    };
  process.dlopen = blocked('a native addon');
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => {}; // hides the warning that the module is experimental
  // A database in memory is blocked too: ATTACH and VACUUM INTO write files.
  Object.assign(process.getBuiltinModule('node:sqlite') ?? {}, { DatabaseSync: blocked('node:sqlite') });
  process.emitWarning = emitWarning;
  syncBuiltinESMExports();
}

/** Whether this Node publishes denials on its diagnostics channels. Node 22 does not. Call it before `guardPermissions`. */
export function reportsDenials(): boolean {
  let isReported = false;
  const listener = (): void => void (isReported = true);
  subscribe('node:permission-model:fs', listener);
  try {
    utimesSync(`${import.meta.filename}.absent`, 0, 0);
  } catch {
    // The listener has the result.
  }
  unsubscribe('node:permission-model:fs', listener);
  return isReported;
}
