/** The app's TCP transport keeps the contract of raft-core's transport port. */
import { setImmediate } from 'node:timers/promises';
import { transportSuite } from '@k8sop/raft-core/testing';
import { describe, expect, it } from 'vitest';
import type { NodeAddress } from '../src/options.ts';
import { TcpTransport } from '../src/tcp-transport.ts';
import { freeBase } from './free-ports.ts';

transportSuite({ describe, it, expect }, () => {
  const addresses = new Map<number, NodeAddress>();
  return {
    create: async (id) => {
      const raftPort = (await freeBase()) + 1; // a node keeps its port while it is down
      if (!addresses.has(id)) addresses.set(id, { host: '127.0.0.1', raftPort, httpPort: 0 });
      return new TcpTransport(id, addresses);
    },
    started: () => {},
    turn: () => setImmediate(),
  };
});
