/** The paths of rules across releases. The model of admission draws whole rollouts. */
import { ConfigMap, Namespace, Pod } from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator-core';
import type { KubeObject } from '@k8sop/runtime';
import { noMetrics, PrometheusMetrics, silentLogger } from '@k8sop/runtime/internal';
import type { WebhookOptions } from '@k8sop/webhooks';
import { reviewHandler, type ReviewPorts } from '@k8sop/webhooks/server';
import { ruleWebhooks } from '@k8sop/webhooks/tools';
import { describe, expect, it } from 'vitest';
import { partsOf } from '../../src/operator-settings.ts';

const onCreate = { on: ['CREATE'] } as const;
const dev = { ...onCreate, namespaceSelector: 'tier=dev' };
const prod = { ...onCreate, namespaceSelector: 'tier=prod' };

/** Each rule denies with its key. */
function specsOf(rules: Readonly<Record<string, WebhookOptions>>) {
  const operator = Object.entries(rules).reduce(
    (before, [message, options]) => before.validate(ConfigMap, options, () => ({ message })),
    Operator.for(Pod) as Operator<typeof Pod, never>,
  );
  return partsOf(operator).controllers.map(({ spec }) => spec);
}

const pathsOf = (...rules: WebhookOptions[]) =>
  specsOf(Object.fromEntries(rules.entries()) as never)
    .flatMap(ruleWebhooks)
    .map(({ path }) => path);

function podOf(rules: Readonly<Record<string, WebhookOptions>>, ports: Partial<ReviewPorts> = {}) {
  const handle = reviewHandler(specsOf(rules), {
    logger: silentLogger,
    metrics: noMetrics,
    operator: new Promise(() => {}),
    namespace: 'ops',
    ...ports,
  });
  return async (path: string | undefined, namespace = 'shop', apiVersion = 'v1'): Promise<string | undefined> => {
    const object = { apiVersion, kind: 'ConfigMap', metadata: { namespace } };
    const { body } = await handle(String(path), JSON.stringify({ request: { uid: '1', operation: 'CREATE', object } }));
    return (JSON.parse(body) as { response: { status?: { message: string } } }).response.status?.message;
  };
}

const numbered = (position: number): string => `/validate/validate-${position}.configmaps.pods`;

describe('the path of a rule', () => {
  it('is the numbered one if no other rule can select its requests', () => {
    const rules = [
      { ...onCreate, namespaces: ['a'] },
      { ...onCreate, namespaces: ['b'] },
      { on: ['DELETE'], labels: 'protected' } as const,
    ];
    expect(pathsOf(...rules)).toEqual([1, 2, 3].map(numbered));
  });

  it('otherwise follows from its options, in a format that installed configurations hold', () => {
    expect(
      pathsOf(dev, dev, { on: ['UPDATE', 'CREATE'], labels: 'b,a in (2,1)', namespaces: ['y', 'x'], timeout: '3s' }),
    ).toMatchInlineSnapshot(`
      [
        "/rule/validate.configmaps.pods/c2d395d59125/fail-10s/1-of-2",
        "/rule/validate.configmaps.pods/c2d395d59125/fail-10s/2-of-2",
        "/rule/validate.configmaps.pods/7125967180d1/fail-3s/1-of-1",
      ]
    `);
  });

  it('does not depend on the order within an option, or on other rules', () => {
    const [first] = pathsOf({ on: ['CREATE', 'UPDATE'], labels: 'a,b', namespaces: ['x', 'y'] }, dev);
    expect(pathsOf(prod, { on: ['UPDATE', 'CREATE'], labels: 'b,a', namespaces: ['y', 'x'] })[1]).toBe(first);
  });

  it('does not change the label of its metrics', async () => {
    const metrics = new PrometheusMetrics();
    await podOf({ dev }, { metrics })(pathsOf(dev)[0]);
    expect(await metrics.registry.metrics()).toContain(`{webhook="${numbered(1)}",result="denied"} 1`);
  });
});

describe('a pod under the configuration of another release', () => {
  const [changed] = pathsOf({ ...prod, on: ['CREATE', 'UPDATE'] });
  const getNamespace = async (name: string) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels: { tier: name } },
  });
  const forbidden = { getNamespace: () => Promise.reject(new Error('forbidden')) };

  it.each([changed, numbered(1), numbered(3), '/validate/validate-1.configmaps.renamed'])(
    'runs on %s the rules whose namespaceSelector matches the labels of the namespace',
    async (path) => {
      const ask = podOf({ dev, prod }, { getNamespace });
      expect(await Promise.all(['dev', 'prod', 'test'].map((name) => ask(path, name)))).toEqual([
        'dev',
        'prod',
        undefined,
      ]);
    },
  );

  it('denies a request for a rule with failurePolicy Fail if it cannot read the namespace', async () => {
    expect(await podOf({ prod }, forbidden)(changed)).toMatch(/\(forbidden\); retry when the operator's rollout/);
    expect(await podOf({ prod: { ...prod, failurePolicy: 'Ignore' } }, forbidden)(changed)).toBeUndefined();
  });

  it('reads no namespace on a path of its own release', async () => {
    expect(await podOf({ prod }, forbidden)(pathsOf(prod)[0])).toBe('prod');
  });

  it('denies a request in another API version than that of its rule', async () => {
    expect(await podOf({ all: onCreate })(numbered(1), 'shop', 'v2')).toMatch(/it needs v1, not v2\); retry/);
  });

  it('keeps the namespaces that an earlier rule named from a rule that excludes them', async () => {
    const ask = podOf({ all: onCreate });
    const verdicts = await Promise.all(['shop', 'ops', 'kube-system'].map((namespace) => ask(numbered(1), namespace)));
    expect(verdicts).toEqual(['all', undefined, undefined]);
  });
});

const deniesBad = ({ object }: { readonly object: KubeObject }) => [
  object.metadata.name === 'bad' && { message: 'bad' },
];

it('gives a Namespace the same verdict on the path that k8sop 0.18.0 has installed', async () => {
  const operator = Operator.for(Pod).validate(Namespace, dev, deniesBad);
  const specs = partsOf(operator).controllers.map(({ spec }) => spec);
  const ports = { logger: silentLogger, metrics: noMetrics, operator: new Promise<never>(() => {}), namespace: 'ops' };
  const handle = reviewHandler(specs, ports);
  const isAllowed = async (path: string, name: string, tier: string): Promise<boolean> => {
    const object = Namespace.manifest(name, { metadata: { labels: { tier } } });
    const { body } = await handle(path, JSON.stringify({ request: { uid: '1', operation: 'CREATE', object } }));
    return (JSON.parse(body) as { response: { allowed: boolean } }).response.allowed;
  };
  const installed = '/rule/validate.namespaces.pods/c2d395d59125/fail-10s/1-of-1';
  expect(specs.flatMap(ruleWebhooks).map(({ path }) => path)).not.toContain(installed);
  const verdicts = [
    isAllowed(installed, 'good', 'dev'),
    isAllowed(installed, 'bad', 'dev'),
    isAllowed(installed, 'bad', 'prod'),
  ];
  expect(await Promise.all(verdicts)).toEqual([true, false, true]);
});

it('keeps a validator enforced while a release changes its labels', async () => {
  const [next] = pathsOf({ ...onCreate, labels: '!exempt' }, dev);
  expect(await podOf({ all: onCreate, dev })(next)).toBe('all');
});
