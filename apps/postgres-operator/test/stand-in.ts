// The operator on a PostgreSQL inside this process, for tests and `npm run dev`. It ignores the PG* variables.
import { PGlite } from '@electric-sql/pglite';
import { databases, type Sql } from '../src/databases.ts';

export const server = await PGlite.create();
export const sql: Sql = async (text) => (await server.exec(text))[0]?.rows ?? [];
export const operator = databases(sql, 'local');
