/** A real PostgreSQL on loopback, with TLS and passwords, which logs every statement. */
import { execFile } from 'node:child_process';
import { chown, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '../../packages/raft-grpc/test/free-ports.ts';
import { postgresPrograms } from './postgres-programs.ts';

export type Login = Readonly<Record<'PGUSER' | 'PGPASSWORD' | 'PGDATABASE', string>>;

/** PostgreSQL does not run as root. */
const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

export async function startPostgres() {
  const programs = postgresPrograms();
  const folder = await mkdtemp('/tmp/k8sop-postgres-');
  if (nobody !== undefined) await chown(folder, nobody.uid, nobody.gid);
  const [port] = await freePorts(1);
  const address = { PGHOST: 'localhost', PGPORT: String(port), PGSSLMODE: 'verify-full' };
  const certificate = join(folder, 'data/server.crt');
  const superuser: Login = { PGUSER: 'postgres', PGPASSWORD: crypto.randomUUID(), PGDATABASE: 'postgres' };

  const run = async (program: string, args: readonly string[], login?: Login): Promise<string> => {
    const env = { ...address, ...login, HOME: folder, PGDATA: join(folder, 'data'), PGSSLROOTCERT: certificate };
    const { stdout } = await promisify(execFile)(join(programs, program), args, { ...nobody, cwd: folder, env });
    return stdout.trim();
  };
  const settings = '-c ssl=on -c fsync=off -c log_statement=all -c unix_socket_directories=';
  const control = (action: string) => run('pg_ctl', [action, '--log=log', '-o', settings]);

  await writeFile(join(folder, 'password'), superuser.PGPASSWORD);
  await run('initdb', ['--username=postgres', '--pwfile=password', '--auth=scram-sha-256', '--no-sync']);
  const subject = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost'];
  await run('openssl', ['req', '-x509', '-noenc', ...subject, '-keyout', 'data/server.key', '-out', certificate]);
  await control('start');
  return {
    /** The variables with which a Node process finds and trusts the server. */
    env: { ...address, NODE_EXTRA_CA_CERTS: certificate },
    query: (text: string, login = superuser) => run('psql', ['--no-align', '--tuples-only', '--command', text], login),
    log: () => readFile(join(folder, 'log'), 'utf8'),
    restart: () => control('restart'),
    async [Symbol.asyncDispose]() {
      await control('stop');
      await rm(folder, { recursive: true });
    },
  };
}
