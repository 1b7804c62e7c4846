/**
 * Mutual TLS between three real nodes: which peers are accepted, how rejections are reported, and certificate rotation.
 */
import { TlsConfig } from '@k8sop/raft-grpc/internal/tls-config';
import { beforeAll, describe, expect, it } from 'vitest';
import { Authority, type SecretContent, writeTrust } from '../../../../raft-grpc/test/certificates.ts';
import { startNodeOfVersion } from './node-of-another-version.ts';
import { dnsName, issuerSeenBy, propose, SecuredNodes, signal } from './secured-nodes.ts';

let ours: Authority;
let theirs: Authority;

beforeAll(async () => {
  ours = await Authority.create('ours');
  theirs = await Authority.create('theirs');
});

interface Fault {
  readonly fault: string;
  readonly secret: () => SecretContent;
  /** The problems that each node must report. */
  readonly expected: readonly (readonly [ordinal: number, text: RegExp])[];
}

/**
 * The problems that the nodes reported, except the warning about an even number of members before the third has joined.
 */
function reportedProblems(nodes: SecuredNodes): string[] {
  return nodes.problems.flat().filter((text) => !/^\d members \(/.test(text));
}

describe('three nodes with mutual TLS', () => {
  it('elect a leader whose commands commit, and report no problem', async () => {
    await using nodes = await SecuredNodes.start(ours);
    expect(await nodes.leader.propose(Buffer.from('command'))).toEqual(new Uint8Array(0));
    expect(reportedProblems(nodes)).toEqual([]);
  }, 120_000);
});

describe('a node with a wrong TLS identity cannot join until it is fixed', () => {
  const good = (): SecretContent => ({ signer: ours, trusts: [ours], names: [dnsName(2)] });

  it.each<Fault>([
    {
      fault: 'of another CA',
      secret: () => ({ ...good(), signer: theirs, trusts: [theirs] }),
      expected: [[2, /^nodes-[01] presents a certificate from an untrusted CA: add its CA to caFile/]],
    },
    {
      fault: 'that trusts us, signed by another CA',
      secret: () => ({ ...good(), signer: theirs }),
      expected: [[0, /the client at 127\.0\.0\.1 presents a certificate from an untrusted CA/]],
    },
    {
      fault: 'with the certificate of another pod',
      secret: () => ({ ...good(), names: [dnsName(7)] }),
      expected: [
        [
          0,
          /^nodes-2 must present a certificate for nodes-2\.\S+, and presents one for DNS:nodes-7\.\S+: issue one for that name/,
        ],
        [
          2,
          /^nodes-0 rejected this node: nodes-2 must present a certificate for nodes-2\.nodes-raft\.prod\.svc\.cluster\.local/,
        ],
      ],
    },
  ])(
    '$fault',
    async ({ secret, expected }) => {
      await using nodes = await SecuredNodes.start(ours);
      await nodes.node(2).shutdown();
      await nodes.until(() => nodes.leader.status().role === 'leader');
      await nodes.secret(2, secret());
      const outsider = await nodes.open(2);
      const joining = outsider.bootstrapOrJoin();
      for (const [ordinal, text] of expected) await nodes.untilReported(ordinal, text);
      const { term, ordinal } = nodes.leader.status();
      await nodes.leader.propose(Buffer.from('command')); // the others keep committing
      expect(outsider.status().configuration.voters).toEqual([]);

      await nodes.secret(2, good()); // a mounted Secret changes without a restart
      await joining;
      await nodes.until(() => nodes.leader.cluster.members().filter(({ role }) => role === 'voter').length === 3);
      expect(nodes.leader.status()).toMatchObject({ term, ordinal });
    },
    120_000,
  );

  it('without TLS', async () => {
    await using nodes = await SecuredNodes.start(ours);
    await nodes.node(2).shutdown();
    await nodes.until(() => nodes.leader.status().role === 'leader');
    const stop = new AbortController();
    const outsider = await nodes.open(2, TlsConfig.disabled());
    const joining = outsider.bootstrapOrJoin({ signal: stop.signal }).catch((error: Error) => error.message);
    const expected =
      /the client at 127\.0\.0\.1 uses plaintext and this node uses TLS: configure the same TLS mode on every node/;
    await nodes.untilReported(0, expected);
    await nodes.leader.propose(Buffer.from('command'));
    stop.abort(new Error('seen enough'));
    expect(await joining).toBe('seen enough');
  }, 120_000);

  it('with an expired certificate does not start, and names the file', async () => {
    await using nodes = await SecuredNodes.start(ours);
    await nodes.node(2).shutdown();
    await nodes.secret(2, { ...good(), validForMs: -60_000 });
    const outsider = await nodes.open(2);
    await expect(outsider.bootstrapOrJoin()).rejects.toMatchObject({
      code: 'RAFT_INVALID_OPTION',
      message: expect.stringMatching(/tls certFile \S+tls\.crt expired on .*; renew it/),
    });
    await nodes.until(() => nodes.leader.status().role === 'leader');
    await nodes.leader.propose(Buffer.from('command'));
  }, 120_000);
});

describe('the CA and the certificates are rotated under traffic', () => {
  it('without a leader change, a lost command or a reported problem', async () => {
    await using nodes = await SecuredNodes.start(ours);
    const { term, ordinal } = nodes.leader.status();
    const stop = new AbortController();
    const proposing = propose(nodes, stop.signal);
    const [old, next] = [await ours.issue([dnsName(9)]), await theirs.issue([dnsName(9)])];
    const everywhere = async (change: (ordinal: number) => Promise<void>): Promise<void> => {
      await Promise.all([0, 1, 2].map(change));
    };
    const eachSees = (caller: typeof old, issuer: string | undefined): Promise<void> =>
      nodes.until(async () => {
        const seen = await Promise.all([0, 1, 2].map((ordinal) => issuerSeenBy(nodes.portOf(ordinal), caller)));
        return seen.every((one) => one === issuer);
      });

    await eachSees(next, undefined);
    await everywhere((ordinal) => writeTrust(nodes.secretOf(ordinal), [ours, theirs]));
    await eachSees(next, 'CN=ours');
    await everywhere((ordinal) =>
      nodes.secret(ordinal, { signer: theirs, trusts: [ours, theirs], names: [dnsName(ordinal)] }),
    );
    await eachSees(old, 'CN=theirs');
    await everywhere((ordinal) => writeTrust(nodes.secretOf(ordinal), [theirs]));
    await eachSees(old, undefined);

    stop.abort();
    expect(await proposing).toBeGreaterThan(10);
    expect(nodes.leader.status()).toMatchObject({ term, ordinal });
    expect(reportedProblems(nodes).filter((text) => !text.startsWith('the client at'))).toEqual([]); // those are about the test's own connections
  }, 120_000);
});

describe('a node of another version', () => {
  it('with a common protocol version replaces a running node without a leader change', async () => {
    await using nodes = await SecuredNodes.start(ours);
    await nodes.node(2).shutdown();
    await nodes.until(() => nodes.leader.status().role === 'leader');
    const { term, ordinal } = nodes.leader.status();
    await using newer = await startNodeOfVersion(3, { protocolMin: 2, protocolMax: 3 }, nodes.transportOf(2));
    await nodes.until(async () => (await newer.driver.join(ordinal + 1, { signal })).type === 'joined');
    await nodes.leader.propose(Buffer.from('command'));
    await nodes.until(() => newer.applied.includes('command'));
    await nodes.until(() => nodes.leader.cluster.members().filter(({ role }) => role === 'voter').length === 3);
    expect(nodes.leader.status()).toMatchObject({ term, ordinal });
  }, 120_000);

  it('without a common protocol version is rejected, and the others continue', async () => {
    await using nodes = await SecuredNodes.start(ours);
    await nodes.node(2).shutdown();
    await nodes.until(() => nodes.leader.status().role === 'leader');
    const { term, ordinal } = nodes.leader.status();
    await using newer = await startNodeOfVersion(3, { protocolMin: 3, protocolMax: 4 }, nodes.transportOf(2));
    const expected = 'speaks protocol 3-4, not 2-2: update the older node to a release in between first';
    await nodes.until(async () => {
      await newer.driver.join(ordinal + 1, { signal }); // its certificate is valid, but its streams are rejected
      return nodes.problems.flat().some((text) => text.includes(expected));
    });
    await nodes.leader.propose(Buffer.from('command'));
    expect(newer.applied).toEqual([]);
    expect(nodes.leader.status()).toMatchObject({ term, ordinal });
  }, 120_000);
});
