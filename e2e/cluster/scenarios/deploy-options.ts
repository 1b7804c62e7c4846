/** Managed peer certificates, the webhooks' port, `hostNetwork`, and the first webhook of an operator without an election. */
import assert from 'node:assert/strict';
import { procedure } from '../../harness/procedure.ts';
import { firstRollout, prepareDatabase, prepareWithOwnSecret } from '../database.ts';
import type { Install } from '../install.ts';
import { deployRaft } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

const peerSecret = (install: Install, field: string): Promise<string> =>
  install.kubectl('get', 'secret', `${install.name}-tls`, `--output=jsonpath={.metadata.${field}}`);

export const scenarios: readonly Scenario[] = [
  {
    name: 'managed-certificates',
    async run(install) {
      await prepareDatabase(install, 'raft');
      install.flags = ['--webhook-port=443'];
      await install.apply();
      await firstRollout(install);
      await using traffic = await Traffic.start(install);
      await install.kubectl('delete', 'secrets', '--all');
      await install.until('the Secret of the peers exists again', () => peerSecret(install, 'uid'));
      await install.kubectl('delete', 'pod', await traffic.reconciled());
      await install.settled(3);
      await traffic.disrupted(async () => {
        await install.crash(await traffic.reconciled());
        await install.settled(3);
      });
      await traffic.verify();
    },
  },
  {
    name: 'managed-keeps-own-secret',
    async run(install) {
      await prepareWithOwnSecret(install);
      await install.apply();
      await firstRollout(install);
      const before = await peerSecret(install, 'resourceVersion');
      await using traffic = await Traffic.start(install);
      await install.apply({ CERTIFICATES: 'managed' });
      await install.rolledOut();
      await install.settled(3);
      assert.equal(await peerSecret(install, 'resourceVersion'), before);
      await install.paste(procedure('how-to/run-raft.md', 'kubectl delete secret'));
      await install.until('the replicas have created the Secret', () => peerSecret(install, 'annotations'));
      await deployRaft(install);
      await traffic.verify();
    },
  },
  {
    // The old pod has the same Lease, so the Deployment updates in place.
    name: 'first-webhook',
    async run(install) {
      await install.apply();
      await install.rolledOut();
      await using traffic = await Traffic.start(install, ['v1']);
      await traffic.disrupted(async () => {
        await install.apply({ RELEASE: '1' });
        await install.rolledOut();
        await install.settled(2);
      });
      await traffic.use(['v1', 'v2']);
      await traffic.verify();
    },
  },
  {
    // One replica, because the scenario has one node.
    name: 'host-network',
    async run(install) {
      install.flags = ['--host-network', '--webhook-port=9444', '--replicas=1'];
      await install.apply({ ELECTION: 'lease', RELEASE: '2', VALIDATE: 'true' });
      await install.rolledOut();
      const addresses = await install.kubectl(
        'get',
        'pods',
        '--output=jsonpath={.items[0].status.podIP} {.items[0].status.hostIP}',
      );
      assert.equal(new Set(addresses.split(' ')).size, 1);
      await using traffic = await Traffic.start(install);
      await traffic.verify();
    },
  },
];
