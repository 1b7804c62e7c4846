import { expect, it } from 'vitest';
import { readOptions } from '../src/options.ts';

const optionsFor = (host: string) =>
  readOptions(['--id=1', `--nodes=1=127.0.0.1:7001/8001,2=${host}:7002/8002`, '--data=data', '--bootstrap=1']);

it.each(['0', '0.0.0.0', '10.0.0.2', '127.example.com'])('rejects the host %s, which is not loopback', (host) => {
  expect(() => optionsFor(host)).toThrow('is not on loopback, and this sample authenticates nobody');
});

it.each(['127.0.0.2', 'localhost'])('accepts the host %s', (host) => {
  expect(optionsFor(host).addresses.get(2)).toEqual({ host, raftPort: 7002, httpPort: 8002 });
});
