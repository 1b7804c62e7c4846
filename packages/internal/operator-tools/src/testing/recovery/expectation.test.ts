import { randomBytes, randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { ClusterHistory, type Outcome } from './cluster-history.ts';
import { Expectation } from './expectation.ts';

type Run = () => { readonly objects?: readonly object[]; readonly result?: unknown };

const thing = (name: string, fields: object = {}) => ({
  apiVersion: 'example.com/v1',
  kind: 'Thing',
  metadata: { name },
  ...fields,
});
const secret = (name: string, password: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  data: { password: btoa(password) },
});

function differences(usual: Run, faulty: Run, ignore: readonly string[] = []): readonly string[] {
  const outcomeOf = (run: Run): Outcome => {
    const history = new ClusterHistory({ ignore, reconciled: [] });
    const { objects = [], result } = run();
    for (const after of objects) history.record({ before: undefined, after });
    return history.outcome(result);
  };
  const expectation = new Expectation(outcomeOf(usual), [usual, usual, usual].map(outcomeOf));
  return [...expectation.unrepeatable, ...expectation.differences(outcomeOf(faulty))];
}

describe('the comparison of runs', () => {
  it('matches generated names and passwords that refer to each other, in any order', () => {
    const run: Run = () => {
      const users = ['a', 'b', 'c'].map((owner) => ({
        owner,
        name: randomUUID(),
        password: randomBytes(12).toString('base64url'),
      }));
      const shuffled = users.toSorted((x, y) => x.name.localeCompare(y.name));
      return {
        objects: [
          ...shuffled.map(({ name, password }) => secret(name, password)),
          ...users.map(({ owner, name }) => thing(owner, { status: { name } })),
        ],
        result: [
          new Map(shuffled.map(({ name, password }) => [name, password])),
          shuffled.map(({ password }) => password),
        ],
      };
    };
    expect(Array.from({ length: 20 }, () => differences(run, run)).flat()).toEqual([]);
  });

  it('pairs the children of equal objects by the generated names of those objects', () => {
    const run: Run = () => {
      const names = Array.from({ length: 4 }, () => `ci-${randomBytes(6).toString('base64url')}`);
      const children = names.toSorted().map((name) => ({ ...thing(name, { spec: { worker: name } }), kind: 'Part' }));
      return { objects: [...names.map((name) => thing(name)), ...children] };
    };
    expect(Array.from({ length: 20 }, () => differences(run, run)).flat()).toEqual([]);
  });

  it('reports a password that differs between a Secret and outside state, also inside a URL', () => {
    const run = (stored: string, outside = stored) => ({
      objects: [secret('auth', stored)],
      result: { password: outside, url: `db://u:${outside}@db` },
    });
    expect(
      differences(
        () => run(randomUUID()),
        () => run(randomUUID(), randomUUID()),
      ),
    ).toEqual([
      'Secret auth data.password differs from result.password; they are equal without the fault',
      'result.url does not contain Secret auth data.password, and does without the fault',
    ]);
  });

  it('reports two generated values that became equal', () => {
    const same = randomUUID();
    expect(
      differences(
        () => ({ result: { a: randomUUID(), b: randomUUID() } }),
        () => ({ result: { a: same, b: same } }),
      ),
    ).toEqual(['result.a equals result.b; they differ without the fault']);
  });

  it('compares the fixed text around a generated value, and hides the data of Secrets', () => {
    const run = (host: string) => () => ({ objects: [secret('auth', `${randomUUID()}@${host}`)] });
    expect(differences(run('primary'), run('replica'))).toEqual([
      'Secret auth data.password is (hidden), and (hidden) without the fault',
    ]);
  });

  it.each([
    ['a changed line', 'tls false\n', 'tls true\n'],
    ['an added line', '', 'tls false\n'],
    ['an added entry', '', 'guest guest, '],
    ['a removed line', 'tls false\n', ''],
  ])('reports %s between two generated values', (_, usual, faulty) => {
    const run = (middle: string) => () => ({ result: `user ${randomUUID()}\n${middle}admin ${randomUUID()}\n` });
    expect(differences(run(usual), run(usual))).toEqual([]);
    expect(differences(run(usual), run(faulty))).toHaveLength(1);
  });

  it('matches binary keys, and passwords with punctuation', () => {
    const run: Run = () => {
      const key = randomBytes(32);
      const password = String.fromCodePoint(...randomBytes(48).map((byte) => 33 + (byte % 94)));
      return {
        objects: [{ ...secret('auth', ''), data: { key: key.toString('base64'), password: btoa(password) } }],
        result: key,
      };
    };
    expect(Array.from({ length: 20 }, () => differences(run, run)).flat()).toEqual([]);
  });

  const policy = (ingress: unknown) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'a' },
    spec: { ingress },
  });
  const madeBy = (manager: string) => ({ ...secret('a', 'x'), metadata: { name: 'a', managedFields: [{ manager }] } });
  const observed = (status: object) => thing('a', { metadata: { name: 'a', generation: 2 }, status });
  const ready = (observedGeneration: number) => observed({ conditions: [{ type: 'Ready', observedGeneration }] });

  it.each([
    ['NetworkPolicy a spec exists', [policy([])], [policy([{}])]],
    [
      'NetworkPolicy a spec.ingress[0].from[0].podSelector exists',
      [policy([{ from: [{}] }])],
      [policy([{ from: [{ podSelector: {} }] }])],
    ],
    ['Thing a spec exists', [thing('a', { spec: {} })], [thing('a', { spec: { tls: {} } })]],
    ['Secret a is missing', [madeBy('kube-backup'), thing('b')], [thing('b')]],
    ['Thing.example.org a is missing', [thing('a'), thing('a', { apiVersion: 'example.org/v1' })], [thing('a')]],
    ['Lease a is missing', [thing('b'), thing('a', { kind: 'Lease' })], [thing('b')]],
    [
      'Thing a status.observedGeneration is not',
      [observed({ observedGeneration: 2 })],
      [observed({ observedGeneration: 1 })],
    ],
    ['Thing a status.conditions.observedGeneration is not', [ready(2)], [ready(1)]],
  ])('reports that %s', (expected, usual, faulty) => {
    expect(
      differences(
        () => ({ objects: usual }),
        () => ({ objects: faulty }),
      ),
    ).toEqual([expect.stringContaining(expected)]);
  });

  it('reports objects with other fixed names as a whole', () => {
    expect(
      differences(
        () => ({ objects: [thing('a', { spec: { size: 1 } })] }),
        () => ({ objects: [thing('b', { spec: { size: 2 } })] }),
      ),
    ).toEqual(['Thing b exists, and does not without the fault', 'Thing a is missing, and exists without the fault']);
  });

  it.each([
    [
      'timestamps',
      { at: 'since 2026-01-01T00:00:00Z', seconds: Math.round(Date.now() / 1_000) },
      { at: 'since 2026-01-01T00:00:07.5Z', seconds: Math.round(Date.now() / 1_000) + 7 },
    ],
    [
      'generations and resourceVersions',
      { observedGeneration: 1, secretResourceVersion: '5' },
      { observedGeneration: 2, secretResourceVersion: '7' },
    ],
    [
      'the order of conditions',
      { conditions: [{ type: 'A' }, { type: 'B' }] },
      { conditions: [{ type: 'B' }, { type: 'A' }] },
    ],
    [
      'other formats of times',
      { at: ['Thu, 01 Jan 2026 00:00:00 GMT', 'at 20260101000000', '20260101T000000Z', `backup-${Date.now()}`] },
      { at: ['Thu, 01 Jan 2026 00:00:07 GMT', 'at 20260101000007', '20260101T000007Z', `backup-${Date.now() + 7}`] },
    ],
    ['a cleared Degraded condition', {}, { conditions: [{ type: 'Degraded', status: 'False' }] }],
  ])('ignores %s', (_, usual, faulty) => {
    expect(
      differences(
        () => ({ objects: [thing('a', { status: usual })] }),
        () => ({ objects: [thing('a', { status: faulty })] }),
      ),
    ).toEqual([]);
  });

  it.each([
    ['status.pods.role', 0],
    ['Thing status.pods[0].role', 0],
    ['Thing a status', 0],
    ['Thing *', 0],
    ['Thing', 0],
    ['Other status', 1],
    ['status.pod', 1],
  ])('with ignore %s finds %i differences in status.pods', (path, count) => {
    const run = (role: string) => () => ({ objects: [thing('a', { status: { pods: [{ role }] } })] });
    expect(differences(run('primary'), run('replica'), [path])).toHaveLength(count);
  });
});
