import { describe, expect, it } from 'vitest';
import { ReconcileLog, reportPrefix } from '../src/commands/dev/reconcile-log.ts';
import type { ReconcileReport } from '../src/commands/dev/reconcile-trace.ts';

const time = new Date(2026, 0, 1, 12, 4, 31).toISOString();
const identity = { controller: 'shops.example.com', key: 'shop/orders', time };

function report(change: Partial<ReconcileReport> = {}): string {
  const plain = {
    ...identity,
    reconcileId: 'r',
    tookMs: 41,
    effects: {},
    isStatusChanged: false,
    outcome: 'reconciled',
  };
  return reportPrefix + JSON.stringify({ ...plain, ...change });
}

/** The report of a failure, and the runtime's log line about it. */
function failure(reconcileId: string, message: string, outcome: 'failed' | 'waiting' = 'failed'): string[] {
  const err = { type: 'Error', message, stack: '' };
  const logged = { level: 'error', ...identity, reconcileId, err, remedy: 'do this', msg: 'reconcile failed' };
  return [report({ reconcileId, outcome, err }), JSON.stringify(logged)];
}

function printed(...lines: string[]): string[] {
  const log = new ReconcileLog();
  return lines.flatMap((line) => log.read(line)?.split('\n') ?? []);
}

describe('the output of k8sop dev', () => {
  it('has one line per reconcile, with what it wrote', () => {
    const effects = {
      'Deployment changed': 1,
      'NetworkPolicy unchanged': 2,
      'Ingress deleted': 2,
      'Gateway created': 2,
    };
    expect(printed(report({ effects, isStatusChanged: true }), report())).toEqual([
      '12:04:31 shop/orders reconciled in 41 ms: 1 Deployment changed, 2 NetworkPolicies unchanged, 2 Ingresses deleted, 2 Gateways created, status changed',
      '12:04:31 shop/orders reconciled in 41 ms',
    ]);
  });

  it('collapses repeated failures until the error changes or the reconcile succeeds', () => {
    const lines = [...failure('1', 'a'), ...['2', '3', '4'].flatMap((id) => failure(id, 'b')), report()];
    expect(printed(...lines)).toEqual([
      '12:04:31 shop/orders failed in 41 ms',
      '  Error: a',
      '  do this',
      '12:04:31 shop/orders failed in 41 ms',
      '  Error: b',
      '  do this',
      '12:04:31 shop/orders failed again; retries with the same error are not shown',
      '12:04:31 shop/orders reconciled in 41 ms after 3 failures',
    ]);
  });

  it('shows a wait once, and counts its object as unfinished until a reconcile returns', () => {
    const log = new ReconcileLog();
    const [first = ''] = failure('1', 'no database yet', 'waiting');
    expect([log.read(first), log.read(first)]).toEqual(['12:04:31 shop/orders waits: no database yet', undefined]);
    expect(log.unfinished).toEqual(['shop/orders: no database yet']);
    log.read(report());
    expect(log.unfinished).toEqual([]);
  });

  it('names the controller once there are several', () => {
    expect(printed(report(), report({ controller: 'dns' })).at(-1)).toBe(
      '12:04:31 shop/orders (dns) reconciled in 41 ms',
    );
  });

  it('keeps text that the operator printed without a newline', () => {
    expect(printed(`...${report()}`)).toEqual(['...', '12:04:31 shop/orders reconciled in 41 ms']);
  });
});
