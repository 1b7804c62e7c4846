import { expect, it } from 'vitest';
import { exportKubeconfig } from './export-kubeconfig.ts';

const server = 'https://127.0.0.1:6443';

it.each([
  [{}, { authorization: 'Bearer 1234' }, { token: '1234' }],
  [{}, { authorization: `Basic ${btoa('ann:a:b')}` }, { username: 'ann', password: 'a:b' }],
  [{ cert: 'c', key: 'k' }, {}, { 'client-certificate-data': btoa('c'), 'client-key-data': btoa('k') }],
])('exports the credentials %j %j', (tls, headers, user) => {
  const { clusters, users } = JSON.parse(exportKubeconfig({ server, tls: { ca: 'ca', ...tls }, headers }));
  expect(clusters[0].cluster).toEqual({ server, 'certificate-authority-data': btoa('ca') });
  expect(users[0].user).toEqual(user);
});

it('rejects impersonation, which a reader may drop', () => {
  expect(() => exportKubeconfig({ server, tls: {}, headers: { 'impersonate-user': 'ann' } })).toThrow('impersonation');
});
