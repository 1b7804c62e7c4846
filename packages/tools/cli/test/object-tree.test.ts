import type { KubeObject } from '@k8sop/builders';
import { describe, expect, it } from 'vitest';
import { objectTree } from '../src/commands/dev/object-tree.ts';
import { ReconcileLog, reportPrefix } from '../src/commands/dev/reconcile-log.ts';
import { ValueMask } from '../src/commands/dev/value-mask.ts';

function object(type: string, name: string, owner?: string, more: object = {}): KubeObject {
  const [apiVersion = '', kind = ''] = type.split(' ');
  const ownerReferences = owner === undefined ? [] : [{ apiVersion, kind, name: owner, uid: owner }];
  return { apiVersion, kind, metadata: { namespace: 'shop', name, uid: name, ownerReferences }, ...more };
}

const condition = (type: string, status: string, message = '') => ({
  status: { conditions: [{ type, status, message }] },
});
const orders = object('example.com/v1 Shop', 'orders', undefined, condition('Ready', 'False', 'no\n\u001b[2Jdatabase'));

describe('the tree of custom resources', () => {
  it('nests children by owner reference or owner label, and gives the reason why one is not ready', () => {
    const resources = [object('example.com/v1 Database', 'db', 'orders', condition('Ready', 'True')), orders];
    const elsewhere = { namespace: 'other', name: 'copy', uid: 'copy', labels: { 'k8sop.dev/owner-uid': 'orders' } };
    const others = [
      object('batch/v1 Job', 'migrate', 'db', condition('Complete', 'True')),
      object('apps/v1 Deployment', 'web', 'orders', { spec: { replicas: 2 } }),
      object('v1 Secret', 'copy', undefined, { metadata: elsewhere }),
      object('v1 Secret', 'unrelated'),
    ];
    expect(objectTree(resources, others, false).split('\n')).toEqual([
      'Shop shop/orders  not ready: no [2Jdatabase',
      '├─ Database db  ready',
      '│  └─ Job migrate  ready',
      expect.stringMatching(/^├─ Deployment web {2}not ready: .*0 of 2/),
      '└─ Secret other/copy',
      '',
    ]);
  });

  it('shows the reconciled objects of a built-in kind, and marks those whose last reconcile failed', () => {
    const log = new ReconcileLog(new ValueMask());
    const err = { message: 'no\nkey' };
    const reports = [
      { key: 'shop/a', outcome: 'failed', err },
      { key: 'shop/a', outcome: 'reconciled' },
      { key: 'shop/b', outcome: 'failed', err },
      { key: 'shop/b', outcome: 'reconciled', controller: 'dns.secrets' },
      { key: 'shop/released', outcome: 'gone' },
    ];
    for (const report of reports)
      log.read(reportPrefix + JSON.stringify({ controller: 'secrets', causes: [], written: [], ...report }));
    const secrets = ['a', 'b', 'released', 'other'].map((name) => object('v1 Secret', name));
    const objects = [
      ...secrets,
      object('v1 Service', 'copy', 'a'),
      object('v1 Service', 'b-named', undefined, { metadata: { namespace: 'shop', name: 'b', uid: 'service' } }),
    ];
    const tree = objectTree([], objects, false, ({ kind, metadata }) => log.lastOf(`${kind.toLowerCase()}s`, metadata));
    expect(tree).toBe('Secret shop/a\n└─ Service copy\nSecret shop/b  reconcile failed: no key\n');
  });

  it('marks a Service whose selector matches no pod, unless its workload is scaled to zero', () => {
    const services = ['web', 'idle', 'typo'].map((app) =>
      object('v1 Service', app, 'a', { spec: { selector: { app } } }),
    );
    const atZero = (app: string) => ({ spec: { replicas: 0, template: { metadata: { labels: { app } } } } });
    const pod = (namespace: string, app: string) =>
      object('v1 Pod', app, undefined, { metadata: { namespace, labels: { app } } });
    const others = [
      object('v1 Service', 'manual', 'a'),
      pod('shop', 'web'),
      pod('other', 'typo'),
      object('apps/v1 Deployment', 'sleeps', undefined, atZero('idle')),
      object('apps/v1 ReplicaSet', 'earlier', 'sleeps', atZero('typo')),
    ];
    expect(objectTree([object('example.com/v1 A', 'a')], [...services, ...others], false)).toBe(
      'A shop/a\n├─ Service web\n├─ Service idle\n├─ Service typo  selector app=typo matches no pod\n└─ Service manual\n',
    );
  });

  it('shows readiness in green and red on a terminal', () => {
    const tree = objectTree([orders], [object('v1 Pod', 'a', 'orders', condition('Ready', 'True'))], true);
    expect(tree).toContain('\u001b[31mnot ready');
    expect(tree).toContain('\u001b[32mready');
  });

  it('shows objects that own each other once', () => {
    const cycle = [object('example.com/v1 A', 'a', 'b'), object('example.com/v1 A', 'b', 'a')];
    expect(objectTree(cycle, [], false)).toBe('A shop/a\n└─ A b\n');
  });
});
