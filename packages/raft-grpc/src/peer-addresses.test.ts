import type { PeerDiscovery } from '@k8sop/raft-core';
import { describe, expect, it } from 'vitest';
import { clientHost, leadsTo, PeerAddresses, advertisedHost } from './peer-addresses.ts';

const signal = new AbortController().signal;
const stale = { host: '10.0.0.1', port: 8080 };
const advertised = { host: '10.0.0.2', port: 8080 };

function addressesBeside(discovered: typeof stale | undefined): PeerAddresses {
  const discovery: PeerDiscovery = { resolve: async () => discovered, refresh: () => {}, async *changes() {} };
  return new PeerAddresses(discovery);
}

describe('the address of a peer', () => {
  it('is the one that it advertised, in preference to that of discovery', async () => {
    const addresses = addressesBeside(stale);
    expect(await addresses.resolve(2, { signal })).toEqual(stale);
    expect(addresses.learn({ id: 2, ...advertised }, true)).toBe(true);
    expect(await addresses.resolve(2, { signal })).toEqual(advertised);
    expect(addresses.learn({ id: 2, ...advertised }, true)).toBe(false); // it is being tried
  });

  it('alternates with that of discovery once it has failed', async () => {
    const addresses = addressesBeside(stale);
    addresses.learn({ id: 2, ...advertised }, true);
    const tried = [];
    for (let attempt = 0; attempt < 4; attempt++) {
      tried.push(await addresses.resolve(2, { signal }));
      addresses.failed(2);
    }
    expect(tried).toEqual([advertised, stale, advertised, stale]);
    expect(addresses.known).toEqual([]);
  });

  it('is accepted from others only where nothing better is known', async () => {
    const addresses = addressesBeside(undefined);
    addresses.learn({ id: 2, ...stale }, false);
    addresses.learn({ id: 2, ...advertised }, true);
    addresses.learn({ id: 2, ...stale }, false);
    expect(addresses.known).toEqual([{ id: 2, ...advertised }]);
  });
});

it.each([
  ['10.1.2.3:40000', '10.1.2.3'],
  ['::ffff:10.1.2.3:40000', '10.1.2.3'],
  ['fd00::7:40000', 'fd00::7'],
  ['[fd00::7]:40000', 'fd00::7'],
  ['127.0.0.6:40000', undefined],
  ['::1:40000', undefined],
  ['::6:40000', undefined],
  ['::ffff:10.9.9.9:40000', undefined],
  ['fe80::9%eth0:40000', undefined],
  ['unknown', undefined],
])('a client at %s has the address %s', (client, host) =>
  expect(clientHost(client, ['::6', '10.9.9.9', 'fe80::9'])).toBe(host),
);

it.each([
  [undefined, ''],
  ['::', ''],
  ['0.0.0.0', ''],
  ['localhost', ''],
  ['10.1.2.3', '10.1.2.3'],
  ['fd00::7', 'fd00::7'],
])('a socket that listens on %s is advertised as "%s"', (host, address) => expect(advertisedHost(host)).toBe(address));

it.each([
  { listens: '', host: '::6', port: 8080, own: true },
  { listens: '', host: '::6', port: 8081, own: false },
  { listens: '', host: 'fd00::7', port: 8080, own: false },
  { listens: '10.9.9.9', host: '::6', port: 8080, own: false },
])('for a node on "$listens" and 8080, $host and $port is its own address: $own', ({ listens, host, port, own }) =>
  expect(leadsTo({ host: listens, port: 8080 }, { host, port }, ['::6', '10.9.9.9'])).toBe(own),
);
