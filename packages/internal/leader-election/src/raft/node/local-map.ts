/** The replicated map of a node in this thread. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { MapApi } from '../protocol/map-api.ts';
import type { KvStateMachine } from './kv-state-machine.ts';
import type { RaftNode } from './raft-node.ts';

/** @param signal ends the calls in progress. */
export function localMap(node: RaftNode, map: KvStateMachine, signal: AbortSignal): MapApi {
  let lastListTurn: Promise<void> = Promise.resolve();
  return {
    propose: (command) => node.propose(command, { signal }),
    read: async (key) => {
      await node.driver.readIndex({ signal });
      return map.get(key);
    },
    list: async (prefix) => {
      // Copying a large list delays heartbeats. Each list therefore begins in a turn of its own, but waits for no other list's result.
      lastListTurn = lastListTurn.then(() => nextTurn());
      await lastListTurn;
      await node.driver.readIndex({ signal });
      return map.list(prefix);
    },
  };
}
