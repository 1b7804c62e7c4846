/** Without a choice of TLS, a node listens only on loopback, or does not start. */
import { RaftConfig, RaftNodeManager } from '@k8sop/leader-election';
import { TlsConfig } from '@k8sop/raft-grpc/internal/tls-config';
import { expect, it, vi } from 'vitest';

const raft = new RaftConfig('shop').nodeId(0).namespace('default').serviceName('peers');

it.each([
  ['finds its peers in DNS', raft],
  ['has peers on other hosts', raft.peers({ 0: '10.0.0.1:7000', 1: '10.0.0.2:7000' })],
  ['lists only itself on loopback', raft.peers({ 0: '127.0.0.1:7000', 1: '10.0.0.2:7000' })],
  ['listens on all addresses', raft.peers({ 0: '127.0.0.1:7000' }).host('0.0.0.0')],
])('a node that %s throws, and names both ways out', (_, config) => {
  const waysOut = /K8SOP_RAFT_TLS_DIR.*\.tls\(TlsConfig\.disabled\(\)\)/;
  expect(() => config.settings()).toThrow(waysOut);
  expect(() => RaftNodeManager.withMemory(config)).toThrow(waysOut);
});

it.each([
  ['127.0.0.2', raft.peers({ 0: '127.0.0.2:7000', 1: '127.0.0.3:7000' })],
  ['::1', raft.peers({ 0: '[::1]:7000', 1: 'localhost:7001' })],
  ['127.0.0.1', raft.host('127.0.0.1')],
  [undefined, raft.tls(TlsConfig.disabled())],
])('a node in plaintext has the host %s', (host, config) => {
  expect(config.settings()).toMatchObject({ host, tls: { mode: 'disabled' } });
});

it('K8SOP_RAFT_TLS_DIR is a choice of mTLS, on all addresses', () => {
  vi.stubEnv('K8SOP_RAFT_TLS_DIR', '/tls');
  expect(raft.peers({ 0: '127.0.0.1:7000' }).settings()).toMatchObject({ host: undefined, tls: { mode: 'mtls' } });
  vi.unstubAllEnvs();
});
