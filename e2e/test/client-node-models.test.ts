/** Writes whose body has a key that the models of `@kubernetes/client-node` rename. The API server decides whether the key is valid. */
import { startApiServer } from '@k8sop/apiserver';
import { ConfigMap, CustomResourceDefinition, LimitRange, NetworkPolicy } from '@k8sop/builders/kinds';
import { HttpKubeClient, openClusterAuth } from '@k8sop/runtime';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const key = { namespace: 'default', name: 'renamed-keys' };
const stored = { signal: new AbortController().signal, fieldManager: 'test' };
const dryRun = { ...stored, dryRun: true };
const peers = [{ podSelector: {} }];
const rule = { ports: [{ port: 80 }], _from: peers };
const limit = { type: 'Container', _default: { cpu: '1' } };
const policy = (ingress: object[]) =>
  NetworkPolicy.manifest(key.name, { metadata: key, spec: { podSelector: {}, ingress } });
const crd = (properties: Record<string, object>) =>
  CustomResourceDefinition.manifest('mails.renamed.example.com', {
    spec: {
      group: 'renamed.example.com',
      scope: 'Namespaced',
      names: { kind: 'Mail', plural: 'mails' },
      versions: [
        { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties } } },
      ],
    },
  });

const kubeconfigs = {
  real: async (resources: AsyncDisposableStack) => resources.use(await sharedControlPlane()).kubeconfig,
  embedded: async (resources: AsyncDisposableStack) => {
    const api = resources.use(await startApiServer());
    return { exportConfig: () => api.kubeconfig() };
  },
};

describe.each(['embedded', 'real'] as const)('on the %s API server', (server) => {
  const resources = new AsyncDisposableStack();
  let client: HttpKubeClient;

  beforeAll(async () => {
    const auth = await openClusterAuth({ kubeconfig: await kubeconfigs[server](resources) });
    client = resources.use(new HttpKubeClient({ auth }));
    await client.create(NetworkPolicy, policy([{ from: peers }]), stored);
  }, 180_000);
  afterAll(() => resources.disposeAsync());

  const add = (path: string, value: object) =>
    client.jsonPatch(NetworkPolicy, key, [{ op: 'add', path, value: value as never }], dryRun);
  const createCrd = (properties: Record<string, object>) =>
    client.create(CustomResourceDefinition, crd(properties), dryRun);

  it.each<[string, string, () => Promise<unknown>]>([
    ['a create', 'from', () => client.create(NetworkPolicy, policy([rule]), dryRun)],
    ['an apply', 'from', () => client.apply(NetworkPolicy, policy([rule]), dryRun)],
    ['a merge patch', 'from', () => client.mergePatch(NetworkPolicy, key, { spec: { ingress: [rule] } }, dryRun)],
    ["a JSON patch's value", 'from', () => add('/spec/ingress/-', rule)],
    ["a JSON patch's path", 'from', () => add('/spec/ingress/0/_from', peers)],
    [
      'a LimitRange',
      'default',
      () =>
        client.create(LimitRange, LimitRange.manifest(key.name, { metadata: key, spec: { limits: [limit] } }), dryRun),
    ],
    ['a CRD', 'enum', () => createCrd({ to: { type: 'string', _enum: ['a'] } })],
    ['a CRD', 'x-kubernetes-map-type', () => createCrd({ to: { type: 'object', x_kubernetes_map_type: 'atomic' } })],
  ])('%s with a renamed %s fails, and names the conversion', async (_write, field, write) => {
    await expect(write()).rejects.toThrow(`write "${field}", or convert the model with parse(dumpYaml(model))`);
  });

  const open = { type: 'object', x_kubernetes_preserve_unknown_fields: true };
  const list = (items: object) => ({ type: 'array', items });

  it.each([
    ['items.x_kubernetes_preserve_unknown_fields', list(open)],
    ['additionalProperties.x_kubernetes_preserve_unknown_fields', { type: 'object', additionalProperties: open }],
    ['items.properties.properties._default', list({ properties: { properties: { _default: {} } } })],
    ['items.anyOf.0.not._enum', list({ type: 'string', anyOf: [{ not: { _enum: ['a'] } }] })],
  ])("each write of a CRD's %s fails, and names the key", async (path, to) => {
    const message = `properties.to.${path}; @kubernetes/client-node spells`;
    const mails = { name: 'mails.renamed.example.com' };
    const operation = {
      op: 'add',
      path: '/spec/versions/0/schema/openAPIV3Schema/properties/to',
      value: to as never,
    } as const;
    await expect(createCrd({ to })).rejects.toThrow(message);
    await expect(client.apply(CustomResourceDefinition, crd({ to }), dryRun)).rejects.toThrow(message);
    await expect(client.jsonPatch(CustomResourceDefinition, mails, [operation], dryRun)).rejects.toThrow(message);
  });

  it('a property and a default below items may have the key _default', async () => {
    const to = list({ type: 'object', properties: { _default: { type: 'string' } }, default: { _default: 'a' } });
    expect(await createCrd({ to })).toMatchObject({ created: true });
  });

  it('a CRD may have a property _from', async () => {
    expect(await createCrd({ _from: { type: 'string' } })).toMatchObject({ created: true });
  });

  it('other writes may still have a field that the cluster lacks', async () => {
    const map = { ...ConfigMap.manifest(key.name, { metadata: key, data: { _from: 'shop' } }), newer: true };
    expect((await client.create(ConfigMap, map, dryRun)).object.data).toEqual({ _from: 'shop' });
    expect((await add('/spec/newer', {})).object.spec).not.toHaveProperty('newer');
  });
});
