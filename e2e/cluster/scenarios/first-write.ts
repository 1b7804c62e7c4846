/** An install with Raft whose first reconcile writes `ctx.replicated`, because an object is already waiting. */
import assert from 'node:assert/strict';
import { prepareDatabase } from '../database.ts';
import type { Install } from '../install.ts';
import { loseVolumes, votersRecorded, votersSeenBy } from '../raft.ts';
import type { Scenario } from '../scenario.ts';

type Write = Readonly<Record<'pod' | 'writer' | 'count', string>>;

async function createDatabase(install: Install): Promise<void> {
  const { cluster, name, objectNamespace } = install;
  const apiVersion = `${name}.example.com/v1`;
  const path = `/apis/${apiVersion}/namespaces/${objectNamespace}/databases/first?fieldManager=client`;
  const database = { apiVersion, kind: 'Database', metadata: { name: 'first' }, spec: { size: 1 } };
  await install.until('the Database is created', () => cluster.json<object>('PATCH', path, database));
}

/** Waits for a reconcile under another leadership than that of `previous`. */
function nextWrite(install: Install, previous?: Write): Promise<Write> {
  const path = `/api/v1/namespaces/${install.objectNamespace}/configmaps/first`;
  return install.until('a new leader reconciles the Database', async () => {
    const found = await install.cluster.json<{ data: Write }>('GET', path);
    return found.data.writer !== previous?.writer && found.data;
  });
}

export const scenarios: readonly Scenario[] = [
  {
    name: 'raft-first-write',
    async run(install) {
      await prepareDatabase(install, 'raft');
      // Without webhooks, the object can be created before any pod runs.
      delete install.env['VALIDATE'];
      await install.apply({ RELEASE: '0', SLOW_START: '2:5' });
      await createDatabase(install);
      const first = await nextWrite(install);
      const leader = Number(first.pod.split('-').at(-1));
      assert.equal(await votersSeenBy(install, leader), 3, 'voters after the first write');
      assert.doesNotMatch(await install.log(first.pod), /one copy/);
      await loseVolumes(install, leader);
      const next = await nextWrite(install, first);
      assert.ok(Number(next.count) > Number(first.count), `the count was ${first.count}, and is ${next.count}`);
      await install.settled(3);
      assert.equal((await votersRecorded(install, 3)).generation, 1);
    },
  },
];
