/** Two clusters whose CAs are intermediates of one root. It needs `openssl`. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { TlsMaterial } from '../src/client/cluster-auth.ts';
import { HttpKubeClient } from '../src/client/http-kube-client.ts';
import { TcpProxy } from './tcp-proxy.ts';
import { configMapKind } from './test-cluster.ts';

let folder: string;
const read = (...names: string[]) => names.map((name) => readFileSync(join(folder, name), 'utf8')).join('');

function issue(name: string, extension: string, issuer?: string): void {
  const signer = issuer === undefined ? [] : ['-CA', `${issuer}.crt`, '-CAkey', `${issuer}.key`];
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', `${name}.key`];
  const args = ['req', '-x509', ...key, '-subj', `/CN=${name}`, '-addext', extension, '-out', `${name}.crt`, ...signer];
  execFileSync('openssl', args, { cwd: folder, stdio: 'ignore' });
}

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'k8sop-ca-'));
  issue('root', 'basicConstraints=critical,CA:true');
  for (const cluster of ['ours', 'other']) {
    issue(cluster, 'basicConstraints=critical,CA:true', 'root');
    issue(`${cluster}-server`, 'subjectAltName=IP:127.0.0.1', cluster);
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Creates an object on a server of `cluster` that presents its whole chain. */
async function createIn(cluster: string, tls: TlsMaterial): Promise<unknown> {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'default', name: 'one' } };
  const chain = {
    key: read(`${cluster}-server.key`),
    cert: read(`${cluster}-server.crt`, `${cluster}.crt`, 'root.crt'),
  };
  const server = createServer(chain, (_, response) => response.end(JSON.stringify(object)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const credentials = { server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, tls, headers: {} };
  await using client = new HttpKubeClient({
    auth: { credentials: async () => credentials, refresh: async () => false },
  });
  return await client.create(configMapKind, object, { signal: AbortSignal.timeout(20_000), retry: false });
}

describe('a CA file with only an intermediate', { timeout: 30_000 }, () => {
  it('is trusted', async () => {
    expect(await createIn('ours', { ca: read('ours.crt') })).toHaveProperty('object.metadata.name', 'one');
  });

  it('is trusted through a proxy', async () => {
    await using proxy = await TcpProxy.tunnel();
    expect(await createIn('ours', { ca: read('ours.crt'), proxyUrl: proxy.url })).toHaveProperty(
      'object.metadata.name',
      'one',
    );
  });

  it('does not admit a server of another intermediate of the same root', async () => {
    await expect(createIn('other', { ca: read('ours.crt') })).rejects.toThrow(
      'was not issued by the certificate-authority',
    );
  });
});
