// The only module that connects to the server of the PG* variables. Tests and `npm run dev` never load it.
import { LeaseElection } from '@k8sop/operator';
import { Pool } from 'pg';
import { databases, type Sql } from './databases.ts';

// pg accepts no AbortSignal, so it needs its own timeouts.
const pool = new Pool({
  connectionTimeoutMillis: 10_000,
  statement_timeout: 15_000,
  query_timeout: 20_000,
  allowExitOnIdle: true,
});
// Without a listener, a restart of the server crashes this process. The pool replaces the connection.
pool.on('error', ({ message }) => console.error(`an idle connection was closed: ${message}`));

const sql: Sql = async (text) => (await pool.query(text)).rows ?? [];

export const operator = databases(sql, process.env['INSTALLATION'])
  .deployAs('postgres-operator')
  .withLeaderElection(new LeaseElection('postgres-operator'));
