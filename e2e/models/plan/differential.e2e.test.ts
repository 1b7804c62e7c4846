/** A few pairs of `npm run lab -- sim plan`. They break conversion webhooks, so they have a control plane of their own. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ControlPlane } from '../../harness/control-plane.ts';
import { changes, drawPair, pairOf } from './changes.ts';
import { compare, openCluster } from './differential.ts';

const over = new AbortController();
let plane: ControlPlane;
let cluster: Awaited<ReturnType<typeof openCluster>>;

beforeAll(async () => {
  plane = await ControlPlane.start(AbortSignal.timeout(170_000), { controllers: false });
  cluster = await openCluster(plane.kubeconfig, over.signal);
}, 180_000);

afterAll(async () => {
  over.abort();
  for (const open of [cluster, plane]) await open[Symbol.asyncDispose]();
});

const pairNamed = (namespace: string, ...names: string[]) =>
  pairOf(
    namespace,
    changes.filter(({ name }) => names.includes(name)),
  );

describe('a plan and the rollout after it', { concurrent: true, timeout: 300_000 }, () => {
  it('warns of a removed version in managedFields, and of a volume that cannot grow', async () => {
    const pair = pairNamed('broken', 'a removed version in managedFields', 'a volume that cannot grow');
    const { damage, plans, violations } = await compare(cluster, pair);
    expect(violations).toEqual([]);
    expect(damage.map(({ objects }) => objects[0])).toEqual(['Site shop', 'PersistentVolumeClaim shop']);
    expect(plans['plan --server-dry-run']?.findings).toContainEqual(
      expect.objectContaining({ action: 'fails', summary: expect.stringContaining('must support resize') }),
    );
  });

  it('clears a volume that can grow only after a server dry run, which moves no resourceVersion', async () => {
    const { plans, ...rest } = await compare(cluster, pairNamed('growing', 'a volume that can grow', 'a new Secret'));
    expect(rest).toEqual({ damage: [], violations: [] });
    expect(plans['plan']?.findings.at(-1)?.summary).toMatch(
      /its StorageClass may deny it; check with --server-dry-run$/,
    );
    expect(plans['plan --server-dry-run']).toMatchObject({ disruptive: false, unknown: false });
  });

  // Invariant `no-false-all-clear`.
  it('gives no false all-clear for the changes of a seed', async () => {
    const { damage, violations } = await compare(cluster, drawPair(14));
    expect(violations).toEqual([]);
    expect(damage).not.toEqual([]);
  });
});
