/** What a delete does to the record of the object's last apply, where no cache holds the kind. */
import { expect, it } from 'vitest';
import { BoundedMap } from '../src/bounded-map.ts';
import { SharedInformers } from '../src/cache/shared-informers.ts';
import { systemClock } from '../src/clock.ts';
import { AppliedConfigurations, configurationOf } from '../src/write/applied-configurations.ts';
import { DeleteWriter } from '../src/write/delete-writer.ts';
import { LargeApplies } from '../src/write/large-applies.ts';
import { OwnWrites } from '../src/write/own-writes.ts';
import { RecordingClient } from '../src/write/recording-client.ts';
import { WriteCaches } from '../src/write/write-caches.ts';
import { configMap, configMapKind, TestCluster } from './test-cluster.ts';

const options = { fieldManager: 'sites', controller: 'sites', signal: new AbortController().signal };
const key = { namespace: 'default', name: 'web' };
const requestOf = (level: string) => ({ ...options, kind: configMapKind, desired: configMap('web', { level }) });

it.for([
  { behaviour: 'a delete drops the record of the last apply', denials: 0, isKept: false },
  { behaviour: 'a delete that is denied keeps the record of the last apply', denials: 1, isKept: true },
])('$behaviour', async ({ denials, isKept }) => {
  await using cluster = await TestCluster.start({ controllers: 'none' });
  const { server } = cluster;
  await using informers = new SharedInformers({ client: cluster.client });
  const configurations = new AppliedConfigurations(() => true);
  const caches = new WriteCaches(informers);
  const ownWrites = new OwnWrites({ clock: systemClock });
  const client = new RecordingClient({ client: cluster.client, caches, ownWrites, currentReport: () => undefined });
  const ports = { client, caches, configurations, deletedApplies: new BoundedMap(10), large: new LargeApplies() };
  const request = requestOf('info');
  const { object } = await client.apply(configMapKind, request.desired, options);
  configurations.note(configurationOf(request), request, object);

  server.inject({ verb: 'delete', resource: 'configmaps' }, { status: 403, times: denials });
  await Promise.allSettled([new DeleteWriter(ports as never).delete(configMapKind, key, options)]);

  expect(configurations.hasChanged(configurationOf(requestOf('debug')), object)).toBe(isKept);
});
