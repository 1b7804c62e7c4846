/** conda-forge's PostgreSQL. It is installed outside the checkout, which the server's unprivileged user may be unable to read. */
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const version = 18;

/** The folder with `postgres`, `initdb`, `psql` and `openssl`. The first call installs them. */
export function postgresPrograms(): string {
  const uid = process.getuid?.();
  const folder = `/tmp/k8sop-postgresql-${version}-${uid}`;
  mkdirSync(folder, { recursive: true, mode: 0o755 });
  if (lstatSync(folder).uid !== uid) throw new Error(`${folder} belongs to another user; remove it`);
  // The programs hold their own path, so an installation cannot be renamed once it is complete.
  const prefix = join(folder, 'prefix');
  const complete = join(prefix, 'complete');
  if (!existsSync(complete)) {
    install(prefix);
    writeFileSync(complete, '');
  }
  return join(prefix, 'bin');
}

function install(prefix: string): void {
  rmSync(prefix, { recursive: true, force: true });
  const create = ['create', '--yes', '--quiet', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge'];
  const args = [...create, '--always-copy', `postgresql=${version}`];
  const { status } = spawnSync('micromamba', args, { stdio: ['ignore', 2, 2], timeout: 600_000 });
  if (status !== 0)
    throw new Error('PostgreSQL is not installed; put a micromamba that can reach conda-forge on the PATH');
}
