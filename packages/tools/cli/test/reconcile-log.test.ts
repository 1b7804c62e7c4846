import type { FieldChange } from '@k8sop/runtime/internal';
import { describe, expect, it } from 'vitest';
import type { WrittenObject } from '../src/commands/dev/change-lines.ts';
import { ReconcileLog, reportPrefix } from '../src/commands/dev/reconcile-log.ts';
import type { DevReconcile } from '../src/commands/dev/reconcile-trace.ts';
import { ValueMask } from '../src/commands/dev/value-mask.ts';

const time = new Date(2026, 0, 1, 12, 4, 31).toISOString();
const identity = { controller: 'shops.example.com', key: 'shop/orders', time };
const reconciled = '12:04:31 shop/orders reconciled in 41 ms, because its spec changed';
const web = { apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'shop', name: 'web' };

function report(change: Partial<DevReconcile> = {}): string {
  const plain = { reconcileId: 'r', durationMs: 41, causes: ['its spec changed'], written: [], outcome: 'reconciled' };
  return reportPrefix + JSON.stringify({ ...identity, ...plain, ...change });
}

function variable(name: string, before: string, after: string): FieldChange {
  return { path: `spec.template.spec.containers[app].env[${name}].value`, before, after };
}

/** The report of a failure, and the runtime's log line about it. */
function failure(reconcileId: string, message: string, outcome: 'failed' | 'waiting' = 'failed'): string[] {
  const err = { type: 'Error', message, stack: '' };
  const logged = { level: 'error', ...identity, reconcileId, err, remedy: 'do this', msg: 'reconcile failed' };
  return [report({ reconcileId, outcome, err }), JSON.stringify(logged)];
}

function printed(...lines: string[]): string[] {
  const log = new ReconcileLog(new ValueMask());
  return lines.flatMap((line) => log.read(line)?.split('\n') ?? []);
}

/** What is printed for each of the fields of the Deployment. */
function printedFields(fields: readonly FieldChange[], mask = new ValueMask()): string[] {
  const text = new ReconcileLog(mask).read(report({ written: [{ ...web, action: 'changes', fields }] })) ?? '';
  return text
    .split('\n')
    .slice(1)
    .map((line) => line.slice('  Deployment web   '.length));
}

describe('the output of k8sop dev', () => {
  it('has each reconcile with its triggers and the old and new values, and not its log line', () => {
    const fields = [variable('GREETING', 'hello', 'welcome'), { path: 'spec.replicas', before: 1, after: 2 }];
    const written: WrittenObject[] = [
      { ...web, action: 'restarts', fields },
      { ...web, kind: 'Role', namespace: 'other', action: 'deletes', fields: [] },
    ];
    const logged = JSON.stringify({ level: 'info', ...identity, reconcileId: 'r', msg: 'reconciled' });
    expect(printed(report({ written }), logged, report())).toEqual([
      reconciled,
      '  Deployment web   env GREETING: hello → welcome (restarts pods)',
      '                   spec.replicas: 1 → 2',
      '  Role other/web   deleted',
      reconciled,
    ]);
  });

  it('escapes control characters, and shows long values from their first difference', () => {
    const long = 'x'.repeat(200);
    expect(printedFields([variable('A', 'a\nb', '\u001b[2J\u009b'), variable('B', `${long}1`, `${long}2`)])).toEqual([
      'env A: "a\\nb" → "\\u001b[2J\\u{9b}"',
      `env B: …${long.slice(-20)}1 → …${long.slice(-20)}2`,
    ]);
  });

  it('masks the values of Secrets, also of their earlier versions', () => {
    const mask = new ValueMask();
    for (const password of ['first-password', 'second-password'])
      mask.addStored({ apiVersion: 'v1', kind: 'Secret', metadata: {}, data: { password: btoa(password) } } as never);
    const fields = [
      variable('A', 'first-password', 'second-password'),
      variable('B', 'none', 'db://second-password@db'),
    ];
    expect(printedFields(fields, mask)).toEqual(['env A changed', 'env B: none → db://***@db']);
  });

  it('masks a value that the operator has cut out of a Secret', () => {
    const mask = new ValueMask();
    const data = { '.env': btoa('DATABASE=db://admin:hunter2hunter2@db') };
    mask.addStored({ apiVersion: 'v1', kind: 'Secret', metadata: {}, data } as never);
    const added = {
      path: 'spec.template.spec.containers[app].env[DATABASE]',
      after: { name: 'DATABASE', value: 'hunter2hunter2' },
    };
    const fields = [variable('A', 'admin', 'hunter2hunter2'), added];
    expect(printedFields(fields, mask)).toEqual(['env A: admin → ***', 'env DATABASE added: ***']);
  });

  it("masks the strings of a Secret's JSON inside longer values", () => {
    const mask = new ValueMask();
    const json = JSON.stringify({ keys: ['key-4711'], nested: JSON.stringify({ token: 'token-0815' }) });
    mask.addStored({ apiVersion: 'v1', kind: 'Secret', metadata: {}, data: { json: btoa(json) } } as never);
    expect(printedFields([variable('A', 'none', '/?key=key-4711&t=token-0815')], mask)).toEqual([
      'env A: none → /?key=***&t=***',
    ]);
  });

  it('escapes control characters in errors', () => {
    const logged = JSON.stringify({ level: 'error', time, msg: 'x', err: { message: '\u001b[2J' } });
    const lines = printed(...failure('1', '\u001b[2J'), ...failure('2', '\u001b[3J', 'waiting'), logged);
    expect(lines.filter((line) => line.includes('\\u{1b}['))).toHaveLength(3);
    expect(lines.join()).not.toContain('\u001b');
  });

  it('says that onDelete failed, and shows the reads that found nothing with the effect of a creation', () => {
    const notFound = [
      { apiVersion: 'v1', kind: 'Secret', name: 'login', summary: 'Secret login' },
      { apiVersion: 'v1', kind: 'Pod', summary: 'any matching Pod' },
    ];
    const err = { type: 'Error', message: 'no login', stack: '' };
    const failed = { outcome: 'failed', failedIn: 'onDelete', causes: ['it was deleted'], err } as const;
    expect(printed(report({ ...failed, notFound, creationTriggers: ['always', 'never'] }))).toEqual([
      '12:04:31 shop/orders onDelete failed in 41 ms; it ran because it was deleted',
      '  not found: Secret login; creating it triggers this reconcile',
      '  not found: any matching Pod; creating one does not trigger this reconcile without { watch: true }',
      '  Error: no login',
    ]);
  });

  it('hides an old value that comes from a sample, and shows one that the operator has written', () => {
    const mask = new ValueMask();
    mask.addSample({ ...web, metadata: web, spec: { template: { env: [{ value: 'from-production' }] } } } as never);
    const fields = [variable('A', 'from-production', 'new'), variable('B', 'written', 'new')];
    expect(printedFields(fields, mask)).toEqual(['env A: *** → new', 'env B: written → new']);
  });

  it('collapses a loop into one message, until it ends', () => {
    const looping = report({ loop: { child: 'Deployment web', field: 'env AT' } });
    expect(printed(looping, looping, looping, report())).toEqual([
      '12:04:31 shop/orders is in a loop: each reconcile changes env AT of Deployment web, which triggers the next reconcile; repeats are not shown',
      reconciled,
    ]);
  });

  it('collapses repeated failures until the error changes or the reconcile succeeds', () => {
    const lines = [...failure('1', 'a'), ...['2', '3', '4'].flatMap((id) => failure(id, 'b')), report()];
    expect(printed(...lines)).toEqual([
      '12:04:31 shop/orders failed in 41 ms; it ran because its spec changed',
      '  Error: a',
      '  do this',
      '12:04:31 shop/orders failed in 41 ms; it ran because its spec changed',
      '  Error: b',
      '  do this',
      '12:04:31 shop/orders failed again; retries with the same error are not shown',
      '12:04:31 shop/orders reconciled in 41 ms after 3 failures, because its spec changed',
    ]);
  });

  it('shows a wait once, and counts its object as unfinished until a reconcile returns', () => {
    const log = new ReconcileLog(new ValueMask());
    const [first = ''] = failure('1', 'no database yet', 'waiting');
    expect([log.read(first), log.read(first)]).toEqual([
      '12:04:31 shop/orders waits: no database yet; it ran because its spec changed',
      undefined,
    ]);
    expect(log.unfinished).toEqual(['shop/orders: no database yet']);
    log.read(report());
    expect(log.unfinished).toEqual([]);
  });

  it('names the edit of a sample as the trigger, although its save has restarted the operator', () => {
    const started = (generation: number) => report({ causes: ['the controller started'], generation });
    const first = new ReconcileLog(new ValueMask());
    first.read(started(1));
    const afterSave = (generation: number) => new ReconcileLog(new ValueMask(), first).read(started(generation));
    expect([afterSave(1), afterSave(2)]).toEqual([
      expect.stringContaining('because the controller started'),
      reconciled,
    ]);
  });

  it('names the controller once there are several', () => {
    expect(printed(report(), report({ controller: 'dns' })).at(-1)).toContain('shop/orders (dns) reconciled');
  });

  it('keeps text that the operator printed without a newline', () => {
    expect(printed(`...${report()}`)).toEqual(['...', reconciled]);
  });
});
