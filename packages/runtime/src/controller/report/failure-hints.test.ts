import { ConfigMap, Deployment, Job, Secret, Service } from '@k8sop/builders/kinds';
import { describe, expect, it } from 'vitest';
import { StatusError } from '../../client/status-error.ts';
import { kindsIn } from '../contract/kinds-in.ts';
import { hintFor } from './failure-hints.ts';

const spec = {
  kind: { apiVersion: 'example.com/v1', kind: 'Site', plural: 'sites', namespaced: true },
  owns: [{ kind: Deployment }, { kind: Service, deletable: true }],
  ownedGroups: [kindsIn('plain.example.com'), { ...kindsIn('pruned.example.com'), deletable: true }],
  watches: [{ kind: ConfigMap, map: () => [] }],
  extraRequests: [
    { kind: Secret, verbs: ['get'] },
    { kind: Job, verbs: ['delete'] },
  ],
};

function hintFor403(request: string): string | undefined {
  const message = `x is forbidden: User "operator" cannot ${request}`;
  return hintFor(new StatusError(message, { code: 403, reason: 'Forbidden' }), spec);
}

describe('a forbidden request', () => {
  it.each([
    'patch resource "deployments" in API group "apps"',
    'list resource "configmaps" in API group ""',
    'get resource "secrets" in API group ""',
    'delete resource "jobs" in API group "batch"',
    'delete resource "services" in API group ""',
    'delete resource "routes" in API group "pruned.example.com"',
  ])('does not suggest declaring it again: %s', (request) => {
    expect(hintFor403(request)).toMatch(/^the operator declares .*; if this persists/);
  });

  it.each([
    ['patch resource "configmaps" in API group ""', '.owns() or .uses()'],
    ['patch resource "deployments" in API group "other.example.com"', '.owns() or .uses()'],
    ['delete resource "secrets" in API group ""', '.uses()'],
    ['patch resource "deployments/scale" in API group "apps"', '.uses()'],
  ])('suggests declaring it: %s', (request, calls) => {
    expect(hintFor403(request)).toContain(`declare it with ${calls} and`);
  });

  it.each([
    ['delete resource "deployments" in API group "apps"', 'Deployment'],
    ['delete resource "routes" in API group "plain.example.com"', "kindsIn('plain.example.com')"],
  ])('suggests deletable: true for an owned kind: %s', (request, kind) => {
    expect(hintFor403(request)).toContain(`declare .owns({ kind: ${kind}, deletable: true }) and`);
  });

  it('has no hint while the API server lacks the role', () => {
    const suffix = ': RBAC: clusterrole.rbac.authorization.k8s.io "operator" not found';
    expect(hintFor403(`get resource "pods" in API group ""${suffix}`)).toBeUndefined();
  });
});

it.each([401, 404])('an admission denial with the code %i has no hint', (code) => {
  const denial = new StatusError('admission webhook "a.example.com" denied the request: no', { code, reason: '' });
  expect(hintFor(denial, spec)).toBeUndefined();
});

it.each([
  ['example.com/v2', expect.stringContaining('run k8sop migrate')],
  ['autoscaling/v1', undefined],
])('suggests k8sop migrate only for a managedFields entry of a removed version: %s', (version, remedy) => {
  const message = `request to convert CR to an invalid group/version: ${version}`;
  expect(hintFor(new StatusError(message, { code: 500, reason: '' }), spec)).toEqual(remedy);
});
