/** The manifests against the embedded API server, and what high availability needs of them. */
import { startApiServer } from '@k8sop/apiserver';
import type { KubeObject, Manifests } from '@k8sop/builders';
import { kindOf } from '@k8sop/builders/kinds';
import { Agent, request } from 'undici';
import { describe, expect, it } from 'vitest';
import { stack } from '../src/manifests.ts';
import { operator } from '../src/operator.ts';

function pathOf({ apiVersion, kind, metadata }: KubeObject): string {
  const { plural, namespaced } = kindOf(apiVersion, kind) ?? { plural: 'unknown', namespaced: false };
  const root = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
  return `${root}${namespaced ? `/namespaces/${metadata.namespace}` : ''}/${plural}/${metadata.name}`;
}

function specOf(kind: string): unknown {
  return (stack.objects.find((object) => object.kind === kind) as { spec?: unknown } | undefined)?.spec;
}

describe('the manifests', () => {
  it('lint clean', () => {
    expect(stack.lint()).toEqual([]);
  });

  it('are accepted by an API server with all fields, and a second apply is a no-op', async () => {
    const api = await startApiServer({ controllers: 'none' });
    const dispatcher = new Agent({ connect: { ca: api.ca }, allowH2: false });
    const apply = async (object: KubeObject): Promise<readonly [string, number, string]> => {
      const answer = await request(`${api.url}${pathOf(object)}?fieldManager=test&fieldValidation=Strict`, {
        method: 'PATCH',
        dispatcher,
        headers: { authorization: `Bearer ${api.token()}`, 'content-type': 'application/apply-patch+yaml' },
        body: JSON.stringify(object),
      });
      const { message = '' } = (await answer.body.json()) as { message?: string };
      return [pathOf(object), answer.statusCode, message];
    };
    for (const object of stack.objects) expect(await apply(object)).toEqual([pathOf(object), 201, '']);
    for (const object of stack.objects) expect(await apply(object)).toEqual([pathOf(object), 200, '']);
    await dispatcher.destroy();
    await api.stop();
  });

  it('let peers discover each other before they are ready, and allow one eviction at a time, or any of an unready pod', () => {
    expect(specOf('Service')).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
    expect(specOf('StatefulSet')).toMatchObject({ replicas: 3 });
    expect(specOf('StatefulSet')).not.toHaveProperty('podManagementPolicy'); // in order
    expect(specOf('PodDisruptionBudget')).toMatchObject({
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
    });
  });

  it('give the operator a memory request, no CPU limit, and managed certificates', () => {
    const { template } = specOf('StatefulSet') as { template: { spec: { containers: unknown[] } } };
    expect(template.spec.containers[0]).toMatchObject({
      resources: { limits: { memory: '512Mi' }, requests: { cpu: '250m' } },
      securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false },
    });
    expect(JSON.stringify(template.spec.containers[0])).not.toContain('"limits":{"cpu"');
    expect(template.spec.containers[0]).toMatchObject({
      env: expect.arrayContaining([{ name: 'K8SOP_RAFT_TLS_SECRET', value: 'webapp-operator-tls' }]),
    });
  });

  it('leave user and group ids to OpenShift', async () => {
    const idsOf = ({ objects }: Manifests) =>
      JSON.stringify(objects.find(({ kind }) => kind === 'StatefulSet')).match(/runAsUser|runAsGroup|fsGroup/g);
    expect(idsOf(stack)).toEqual(['fsGroup', 'runAsGroup', 'runAsUser']);
    expect(idsOf(await operator.manifests({ openshift: true }))).toBeNull();
  });

  it('let only peers reach the Raft port, and only monitoring the probes', () => {
    expect(specOf('NetworkPolicy')).toMatchObject({
      ingress: [
        { from: [{ podSelector: { matchLabels: { app: 'webapp-operator' } } }], ports: [{ port: 8080 }] },
        {
          from: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } } }],
          ports: [{ port: 8081 }],
        },
      ],
    });
  });
});
