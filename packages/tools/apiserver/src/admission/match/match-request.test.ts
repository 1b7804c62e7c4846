import { describe, expect, it } from 'vitest';
import { RoleAuthorizer } from '../../authorization/role-authorizer.ts';
import { Authorizer } from '../../rest/auth/authorizer.ts';
import { ResourceRegistry } from '../../rest/resource/resource-registry.ts';
import type { ServedResource } from '../../rest/resource/served-resource.ts';
import { serveBuiltins } from '../../rest/resource/serve-builtins.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionRequest } from './admission-request.ts';
import { checkConditions, conditionsOf } from './match-conditions.ts';
import { criteriaOfPolicy, criteriaOfWebhook, matchRequest } from './match-request.ts';
import { requestValues } from './request-values.ts';

const store = new ObjectStore({ history: { events: 10, ms: 1000 }, nowMs: () => 0 });
const registry = new ResourceRegistry(serveBuiltins(store));
const core = { store, registry, authorizer: new Authorizer(new RoleAuthorizer(store)) };
store.collection('namespaces').create('shop', {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: 'shop', labels: { tier: 'gold' } },
});

const labelled = (labels = {}): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Any',
  metadata: { name: 'x', labels },
  data: { n: 1 },
});
const write = (resource = 'configmaps', more: Partial<AdmissionRequest> = {}): AdmissionRequest => ({
  operation: 'CREATE',
  served: registry.builtin(resource),
  subresource: undefined,
  name: 'x',
  namespace: 'shop',
  object: labelled({ app: 'web' }),
  old: undefined,
  user: { name: 'ada', groups: ['devs', 'system:authenticated'] },
  dryRun: false,
  options: {},
  ...more,
});
const rule = (more = {}): JsonObject => ({
  operations: ['*'],
  apiGroups: ['*'],
  apiVersions: ['*'],
  resources: ['*'],
  scope: '*',
  ...more,
});

describe('a request matches', () => {
  it.each([
    { rules: [], yes: false, why: 'a webhook without rules is never called' },
    { rules: [rule()], yes: true },
    { rules: [rule({ operations: ['UPDATE', 'DELETE'] })], yes: false },
    { rules: [rule({ apiGroups: ['apps'] }), rule({ apiGroups: [''] })], yes: true, why: 'one rule is enough' },
    { rules: [rule({ resources: ['configmaps/*'] })], yes: true },
    { rules: [rule({ resources: ['configmaps/status'] })], yes: false },
    { rules: [rule({ scope: 'Cluster' })], yes: false },
    { rules: [rule({ scope: 'Namespaced' })], yes: true },
    { rules: [rule()], namespaceSelector: { matchLabels: { tier: 'gold' } }, yes: true },
    { rules: [rule()], namespaceSelector: { matchLabels: { tier: 'tin' } }, yes: false },
    { rules: [rule()], objectSelector: { matchLabels: { app: 'db' } }, yes: false },
  ])('$yes: webhook $rules $namespaceSelector $objectSelector', ({ yes, ...hook }) => {
    expect(matchRequest(core, write(), criteriaOfWebhook(hook)) !== undefined).toBe(yes);
  });

  it.each([
    { match: {}, yes: true, why: 'a binding without rules is about everything' },
    { match: { excludeResourceRules: [rule()] }, yes: false },
    { match: { resourceRules: [rule({ resourceNames: ['y'] })] }, yes: false },
    { match: { resourceRules: [rule({ resourceNames: ['x'] })] }, yes: true },
  ])('$yes: policy $match', ({ match, yes }) => {
    expect(matchRequest(core, write(), criteriaOfPolicy(match)) !== undefined).toBe(yes);
  });

  it('a subresource only when it is named', () => {
    const matches = (...resources: string[]) =>
      matchRequest(core, write('pods', { subresource: 'status' }), criteriaOfWebhook({ rules: [rule({ resources })] }));
    expect([matches('*'), matches('pods')]).toEqual([undefined, undefined]);
    expect([matches('*/*'), matches('pods/status'), matches('*/status')]).not.toContain(undefined);
  });

  it('with the labels that an object had or gets', () => {
    const criteria = criteriaOfWebhook({ rules: [rule()], objectSelector: { matchLabels: { watched: 'yes' } } });
    const relabelled = write('configmaps', { operation: 'UPDATE', old: labelled({ watched: 'yes' }) });
    expect(matchRequest(core, relabelled, criteria)).toBeDefined();
  });

  it('a namespace by its own new labels; other cluster-scoped objects whatever the selector', () => {
    const criteria = criteriaOfWebhook({ rules: [rule()], namespaceSelector: { matchLabels: { app: 'web' } } });
    expect(matchRequest(core, write('namespaces'), criteria)).toBeDefined();
    expect(matchRequest(core, write('nodes', { namespace: '' }), criteria)).toBeDefined();
  });

  it('in another version of the same objects, unless the policy is Exact', () => {
    const old = { rules: [rule({ apiGroups: ['autoscaling'], apiVersions: ['v1'] })] };
    const request = write('horizontalpodautoscalers.autoscaling', {
      served: registry.find('autoscaling', 'v2', 'horizontalpodautoscalers') as ServedResource,
    });
    const matched = matchRequest(core, request, criteriaOfWebhook({ ...old, matchPolicy: 'Equivalent' }));
    expect(matched?.groupVersion).toBe('autoscaling/v1');
    expect(matchRequest(core, request, criteriaOfWebhook({ ...old, matchPolicy: 'Exact' }))).toBeUndefined();
  });
});

describe('match conditions', () => {
  const check = (...expressions: string[]) => {
    const request = write();
    const matchConditions = expressions.map((expression, index) => ({ name: `c${index}`, expression }));
    return checkConditions(conditionsOf({ matchConditions }), requestValues(core, request, request.served));
  };

  it.each([
    "object.metadata.labels.app == 'web' && oldObject == null && object.data.n + 1 == 2",
    "request.operation == 'CREATE' && request.namespace == 'shop' && request.resource.resource == 'configmaps'",
    "request.userInfo.username == 'ada' && 'devs' in request.userInfo.groups && !has(request.subResource)",
    "!authorizer.group('').resource('secrets').namespace('shop').check('get').allowed()",
    "!authorizer.requestResource.check('create').allowed() && authorizer.path('/healthz').check('get').reason() == ''",
    "!authorizer.serviceAccount('shop', 'robot').group('apps').resource('deployments').check('list').allowed()",
  ])('see the request: %s', (expression) => {
    expect(check(expression)).toEqual({ matches: true });
  });

  it('one that is false decides, even beside one that fails', () => {
    expect(check('object.missing == 1', 'false')).toEqual({ matches: false });
  });

  it('reports errors when no condition is false', () => {
    const problem = "expression 'object.missing == 1' resulted in error: no such key: missing";
    expect(check('true', 'object.missing == 1')).toEqual({ matches: false, problem });
  });

  it('may call the authorizer twice, not three times', () => {
    const asked = "authorizer.path('/x').check('get').allowed()";
    expect(check(`!${asked} && !${asked}`)).toEqual({ matches: true });
    expect(check(`!${asked} && !${asked} && !${asked}`).problem).toContain('actual cost limit exceeded');
  });
});
