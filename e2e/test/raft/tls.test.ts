/** Three operators with mutual TLS, each a process: the CA and the certificates are rotated while the leader writes. */
import { join } from 'node:path';
import { operatorName, peerServiceName } from '@k8sop/app-ha-webapp-operator/src/names.ts';
import { request } from 'undici';
import { beforeAll, describe, expect, it } from 'vitest';
import { Authority, writeSecret, writeTrust } from '../../../packages/raft-grpc/test/certificates.ts';
import { issuerSeenBy } from '../../../packages/internal/leader-election/test/raft/secured-nodes.ts';
import type { Replica } from '../../harness/replica.ts';
import type { Stage } from '../../harness/stage.ts';
import { openBusyStage } from './busy-stage.ts';

const ordinals = [0, 1, 2];
const limitMs = 60_000;
const hourMs = 3_600_000;
let ours: Authority;
let theirs: Authority;

beforeAll(async () => {
  ours = await Authority.create('ours');
  theirs = await Authority.create('theirs');
});

class SecuredCluster {
  readonly stage: Stage;

  private constructor(stage: Stage) {
    this.stage = stage;
  }

  /** Three voters, all with certificates of `authority`. */
  static async start(authority: Authority): Promise<SecuredCluster> {
    const stage = await openBusyStage();
    const secured = new SecuredCluster(stage);
    for (const ordinal of ordinals) await secured.secret(ordinal, authority, [authority], hourMs);
    for (const ordinal of ordinals) secured.run(ordinal);
    await stage.awaitVoters(3, 1);
    return secured;
  }

  run(ordinal: number): void {
    this.stage.replica(ordinal).start({ SECRET_DIR: this.secretOf(ordinal) });
  }

  secretOf(ordinal: number): string {
    return join(this.stage.directory, `secret-${ordinal}`);
  }

  async secret(ordinal: number, signer: Authority, trusts: readonly Authority[], validForMs: number): Promise<void> {
    const names = [`${operatorName}-${ordinal}.${peerServiceName}.default.svc.cluster.local`];
    await writeSecret(this.secretOf(ordinal), { signer, trusts, names, validForMs });
  }

  /** The issuer of the certificate that each replica presents to this caller; undefined if it closes the connection. */
  async issuers(caller: { certificate: string; key: string }): Promise<(string | undefined)[]> {
    return await Promise.all(this.stage.peerPorts.map((port) => issuerSeenBy(port, caller)));
  }

  /** Resolves after three more writes. */
  async writesContinue(): Promise<void> {
    for (let i = 0; i < 3; i++) await this.stage.server.nextWrite(() => true);
  }

  async metric(ordinal: number, series: string): Promise<number> {
    const { body } = await request(`${await this.stage.replica(ordinal).probeUrl()}/metrics`);
    const line = (await body.text()).split('\n').find((text) => text.startsWith(`${series} `));
    return Number(line?.split(' ')[1]);
  }
}

/** The problems that a replica logged about its peers' certificates; the test's own calls come from clients. */
function peerProblems(replica: Replica): string[] {
  return replica.lines
    .filter(({ msg }) => msg === 'raft: needs attention')
    .map(({ problem }) => String(problem))
    .filter(
      (problem) =>
        /certificate|trust|TLS|tls |reject|refuse|protocol/.test(problem) && !problem.startsWith('the client at'),
    );
}

const certEnds = 'k8sop_raft_certificate_expiry_timestamp_seconds{file="cert"}';
const problems = 'k8sop_raft_problems_total';

describe('three operators with mutual TLS', { timeout: 240_000 }, () => {
  it('keep their leader while the CA and the certificates are rotated, and report the new expiry', async () => {
    const secured = await SecuredCluster.start(ours);
    const { stage } = secured;
    const leader = (await stage.awaitLeader()).ordinal;
    await secured.writesContinue();
    const [old, next] = [await ours.issue(['caller']), await theirs.issue(['caller'])];
    const { token } = stage.server.oracle;
    const everywhere = async (change: (ordinal: number) => Promise<void>): Promise<void> => {
      await Promise.all(ordinals.map(change));
      await secured.writesContinue();
    };
    const hoursLeft = async (): Promise<number[]> => {
      const ends = await Promise.all(ordinals.map((ordinal) => secured.metric(ordinal, certEnds)));
      return ends.map((seconds) => Math.round((seconds * 1000 - Date.now()) / hourMs));
    };

    const eachShows = async (issuer: string | undefined, caller: typeof old): Promise<void> =>
      await expect.poll(() => secured.issuers(caller), { timeout: limitMs }).toEqual([issuer, issuer, issuer]);

    await eachShows(undefined, next);
    expect(await hoursLeft()).toEqual([1, 1, 1]);
    await everywhere((ordinal) => writeTrust(secured.secretOf(ordinal), [ours, theirs]));
    await eachShows('CN=ours', next);
    await everywhere((ordinal) => secured.secret(ordinal, theirs, [ours, theirs], 9 * hourMs));
    await eachShows('CN=theirs', old);
    await everywhere((ordinal) => writeTrust(secured.secretOf(ordinal), [theirs]));
    await eachShows(undefined, old);
    await secured.writesContinue();

    expect(await hoursLeft()).toEqual([9, 9, 9]);
    expect(stage.server.oracle.token).toBe(token);
    expect(stage.server.oracle.overlaps).toEqual([]);
    expect((await stage.awaitLeader()).ordinal).toBe(leader);
    expect(ordinals.map((ordinal) => peerProblems(stage.replica(ordinal)))).toEqual([[], [], []]);
    for (const ordinal of ordinals) expect(await secured.metric(ordinal, problems)).toBeGreaterThan(0); // the rejected calls
  });
});
