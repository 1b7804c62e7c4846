/** The sample `sidecar-injector`: an operator of webhooks alone, whose rule is on the kind that it runs as. */
import assert from 'node:assert/strict';
import { type Install, isReady, type Pod } from '../install.ts';
import type { Scenario } from '../scenario.ts';

interface InjectedPod extends Pod {
  readonly status: Pod['status'] & {
    readonly initContainerStatuses?: readonly { readonly name: string; readonly started?: boolean }[];
  };
}

const inject = { 'example.com/inject': 'true' };
const securityContext = {
  runAsNonRoot: true,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};

function create(install: Install, name: string, labels: object): Promise<unknown> {
  const containers = [{ name: 'app', image: install.env['SIDECAR_IMAGE'], securityContext }];
  const path = `/api/v1/namespaces/${install.objectNamespace}/pods`;
  return install.cluster.json('POST', path, { metadata: { name, labels }, spec: { containers } });
}

async function assertStartsWithSidecar(install: Install, name: string): Promise<void> {
  // The Service gets its endpoints a little after the pods are ready.
  await install.until(`the pod ${name} is admitted`, () => create(install, name, inject));
  const read = (): Promise<InjectedPod> =>
    install.cluster.json('GET', `/api/v1/namespaces/${install.objectNamespace}/pods/${name}`);
  await install.until(`the pod ${name} is ready`, async () => isReady(await read()));
  const sidecars = (await read()).status.initContainerStatuses?.map((one) => [one.name, one.started]);
  assert.deepEqual(sidecars, [['sidecar', true]]);
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'sidecar',
    async run(install) {
      const { name, cluster } = install;
      install.flags = ['--name', name, '--namespace', name];
      const pause = cluster.options.node === undefined ? 'registry.k8s.io/pause:3.10' : 'localhost/pause:1';
      await install.apply({ OPERATOR: 'sidecar-injector', SIDECAR_IMAGE: pause });
      await install.settled(2);
      await assertStartsWithSidecar(install, 'first');

      await install.kubectl('scale', `deployment/${name}`, '--replicas=0');
      await install.settled(0);
      await assert.rejects(create(install, 'rejected', inject), /failed calling webhook/);
      await create(install, 'plain', {});

      // With this label, only the exclusion of its namespace lets the operator start.
      const patch = { spec: { replicas: 2, template: { metadata: { labels: inject } } } };
      await install.kubectl('patch', `deployment/${name}`, '--patch', JSON.stringify(patch));
      await install.settled(2);
      await assertStartsWithSidecar(install, 'second');
      assert.equal(await install.kubectl('get', 'leases', '--output=name'), '');
    },
  },
];
