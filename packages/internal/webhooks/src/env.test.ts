import { expect, it } from 'vitest';
import { readWebhookEnvironment } from './env.ts';

const pod = { K8SOP_WEBHOOK_NAME: 'shop', POD_NAMESPACE: 'ops' };

it('ignores an invalid variable of Raft', () => {
  expect(readWebhookEnvironment({ ...pod, K8SOP_RAFT_PEERS: 'no peers' })).toMatchObject({ namespace: 'ops' });
});

it('rejects an invalid K8SOP_WEBHOOK_ADDRESS', () => {
  expect(() => readWebhookEnvironment({ ...pod, K8SOP_WEBHOOK_ADDRESS: '8443' })).toThrow('write :8443');
});
