import { describe, expect, it } from 'vitest';
import { staticDiscovery } from './static-discovery.ts';

const wait = { signal: new AbortController().signal };

describe('fixed peers', () => {
  it('resolve by node id, and an id that is not listed has no address', async () => {
    const discovery = staticDiscovery({ 1: 'db-1.example.com:8080', 2: '[fd00::2]:7000' });
    expect(await Promise.all([1, 2, 3].map((id) => discovery.resolve(id, wait)))).toEqual([
      { host: 'db-1.example.com', port: 8080 },
      { host: 'fd00::2', port: 7000 },
      undefined,
    ]);
  });

  it.each([
    { peers: { 0: 'a:1' }, message: '"0" is not a node id' },
    { peers: { 1: 'a' }, message: '"a" is not host:port' },
    { peers: { 1: 'a:0' }, message: '"a:0" is not host:port' },
    { peers: { 1: 'a:65536' }, message: '"a:65536" is not host:port' },
    { peers: { 1: 'fd00::2:7000' }, message: '"fd00::2:7000" is not host:port' },
  ])('are rejected when $message', ({ peers, message }) => {
    expect(() => staticDiscovery(peers as Record<number, string>)).toThrow(message);
  });
});
