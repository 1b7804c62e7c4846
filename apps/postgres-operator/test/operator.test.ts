import { Secret } from '@k8sop/builders';
import { checkRecovery, type OperatorTest, testOperator } from '@k8sop/operator/testing';
import { escapeIdentifier as id } from 'pg';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { Database, databases } from '../src/databases.ts';
import { scramVerifier } from '../src/scram-verifier.ts';
import { operator, server, sql } from './stand-in.ts';

const name = `shop"; it's a name`;
const retained = Database.manifest('shop', { spec: { name } });
const disposable = Database.manifest('shop', { spec: { name, deletionPolicy: 'Delete' } });
const options = { rights: 'manifests', within: '30s' } as const;

/** The databases and roles that did not come with the server. */
async function contents() {
  return {
    databases: await sql('select datname from pg_database where oid >= 16384'),
    roles: await sql('select rolpassword from pg_authid where oid >= 16384'),
  };
}

async function expectPasswordOfSecret(t: OperatorTest) {
  const password = atob((await t.get(Secret, 'shop'))?.data?.['password'] ?? '');
  const rolpassword = scramVerifier(password, 'databases.example.com local default/shop');
  expect(await contents()).toEqual({ databases: [{ datname: name }], roles: [{ rolpassword }] });
}

function untilReason(t: OperatorTest, reason: string) {
  return t.until(Database, 'shop', ({ status }) => status?.conditions?.some((one) => one.reason === reason));
}

async function remove(t: OperatorTest) {
  await t.delete(Database, 'shop');
  await t.untilGone(Database, 'shop');
}

async function reset() {
  await sql('drop database if exists archive');
  await sql(`drop database if exists ${id(name)}`);
  await sql(`drop role if exists ${id(name)}`);
}

async function createInOtherCluster() {
  await using other = await testOperator(databases(sql, 'other'), options);
  await other.apply(retained);
  await untilReason(other, 'Created');
}

beforeEach(reset);
afterAll(() => server.close());

it('keeps the database by default, and gives it to a new object of the same name', async () => {
  await using t = await testOperator(operator, options);
  await t.apply(retained);
  await untilReason(t, 'Created');
  await remove(t);
  expect((await contents()).databases).toEqual([{ datname: name }]);

  await t.apply(retained);
  await untilReason(t, 'Created');
  await expectPasswordOfSecret(t);
});

it.each([
  ["someone else's database", () => sql(`create database ${id(name)}`)],
  ["someone else's role", () => sql(`create role ${id(name)}`)],
  ['the database of another installation', createInOtherCluster],
])('neither changes nor drops %s', async (_, create) => {
  await create();
  const before = await contents();
  await using t = await testOperator(operator, options);
  await t.apply(disposable);
  await untilReason(t, 'NameTaken');
  await remove(t);
  expect(await contents()).toEqual(before);
});

it('gives no password for a role whose database was renamed', async () => {
  await using t = await testOperator(operator, options);
  await t.apply(retained);
  await untilReason(t, 'Created');
  await remove(t);
  await sql(`alter database ${id(name)} rename to archive`);
  const before = await contents();
  await t.apply(retained);
  await untilReason(t, 'NameTaken');
  expect(await contents()).toEqual(before);
});

it.each([
  ['dropped', `drop database ${id(name)}`, []],
  ['renamed', `alter database ${id(name)} rename to archive`, [{ datallowconn: true }]],
  ['closed', `alter database ${id(name)} allow_connections false`, [{ datallowconn: false }]],
])('reports a database that someone has %s, and leaves it so until it is restored', async (_, statement, left) => {
  await using t = await testOperator(operator, options);
  await t.apply(retained);
  await untilReason(t, 'Created');
  await sql(statement);
  await t.apply(disposable);
  await untilReason(t, 'Unavailable');
  expect(await sql('select datallowconn from pg_database where oid >= 16384')).toEqual(left);

  await sql(`drop database if exists ${id(name)}`);
  await sql(`create database ${id(name)} owner ${id(name)}`);
  await untilReason(t, 'Created');
});

it('retries until the name is free', async () => {
  await sql(`create database ${id(name)}`);
  await using t = await testOperator(operator, options);
  await t.apply(retained);
  await untilReason(t, 'NameTaken');
  await reset();
  await untilReason(t, 'Created');
  expect((await contents()).roles).toHaveLength(1);
});

it('creates nothing without the name of the installation', async () => {
  await using t = await testOperator(databases(sql, ''), options);
  await t.apply(retained);
  await t.until(Database, 'shop', ({ status }) => status?.conditions?.[0]?.message?.includes('set INSTALLATION'));
  expect(await contents()).toEqual({ databases: [], roles: [] });
});

it('sets the password of the Secret, and obeys deletionPolicy: Delete, whichever fault occurs', async () => {
  await checkRecovery(operator, async (t) => {
    await reset();
    await t.apply(disposable);
    await untilReason(t, 'Created');
    await expectPasswordOfSecret(t);
    await remove(t);
    expect(await contents()).toEqual({ databases: [], roles: [] });
  });
}, 300_000);
