import { expect, it } from 'vitest';
import { Harmless } from './harmless.ts';
import { installationFindings } from './installation-findings.ts';

it.each([
  ['K8SOP_WEBHOOK_NAME', true],
  ['LOG_FORMAT', false],
])(
  'needs the webhook configurations in the input if the installed pods have the variable %s: %s',
  (name, isUnknown) => {
    const workload = { name: 'shop-operator', namespace: 'ops' };
    const spec = { template: { spec: { containers: [{ name: 'operator', env: [{ name, value: 'a' }] }] } } };
    const objects = [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: workload, spec }];
    const installation = {
      snapshot: { source: '', objects, coverage: undefined },
      manifests: objects,
      specs: [],
      workload,
    };
    const findings = installationFindings(installation, new Harmless({ entries: [], finalizers: [], ownKinds: [] }));
    expect(findings.some(({ action }) => action === 'unknown')).toBe(isUnknown);
  },
);
