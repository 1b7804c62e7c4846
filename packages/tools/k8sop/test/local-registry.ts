/** An npm registry on loopback, which serves the packed `@k8sop/*` files of some folders, and records what is published. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { json } from 'node:stream/consumers';

export interface LocalRegistry extends AsyncDisposable {
  /** The line of an `.npmrc` that selects this registry for the scope. */
  readonly setting: string;
  readonly url: string;
  /** The body of each `npm publish`. */
  readonly received: readonly unknown[];
}

/** The first folder has the latest versions. */
export async function startLocalRegistry(...folders: readonly string[]): Promise<LocalRegistry> {
  const packages = folders
    .flatMap((folder) => globSync(join(folder, '*.tgz')))
    .map((file) => {
      const manifest = execFileSync('tar', ['-xzOf', file, 'package/package.json'], { encoding: 'utf8' });
      return { file, manifest: JSON.parse(manifest) as { name: string; version: string } };
    });
  const bodyOf = (path: string): Buffer | string | undefined => {
    const packed = packages.find(({ file }) => basename(file) === path);
    if (packed !== undefined) return readFileSync(packed.file);
    const found = packages.filter(({ manifest }) => manifest.name === path);
    if (found[0] === undefined) return undefined;
    const versions = found.map(({ file, manifest }) => [
      manifest.version,
      { ...manifest, dist: { tarball: `${url}/${basename(file)}` } },
    ]);
    const tags = { latest: found[0].manifest.version };
    return JSON.stringify({ name: path, 'dist-tags': tags, versions: Object.fromEntries(versions) });
  };
  const received: unknown[] = [];
  const server = createServer((request, response) => {
    if (request.method === 'PUT') {
      void json(request).then((body) => {
        received.push(body);
        response.end('{}');
      });
      return;
    }
    const body = bodyOf(decodeURIComponent(request.url ?? '').slice(1));
    response.writeHead(body === undefined ? 404 : 200, { 'cache-control': 'no-store' }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    setting: `@k8sop:registry=${url}\n`,
    url,
    received,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
