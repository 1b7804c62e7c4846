import { describe, expect, it } from 'vitest';
import { requestOf } from './api-call.ts';

describe('requestOf', () => {
  it.each([
    { server: 'https://api:6443', origin: 'https://api:6443', path: '/api/v1/pods?limit=1' },
    { server: 'https://api:6443/', origin: 'https://api:6443', path: '/api/v1/pods?limit=1' },
    { server: 'https://rancher/k8s/c-1', origin: 'https://rancher', path: '/k8s/c-1/api/v1/pods?limit=1' },
    { server: 'http://a/x', origin: 'http://a', path: '/x/api/v1/pods?limit=1' },
    { server: 'https://[::1]:6443', origin: 'https://[::1]:6443', path: '/api/v1/pods?limit=1' },
  ])('keeps the path prefix of $server', ({ server, ...expected }) => {
    const { signal } = new AbortController();
    const call = { method: 'GET', path: '/api/v1/pods?limit=1', repeatability: 'read', timeoutMs: 1, signal } as const;
    expect(requestOf(call, { server, tls: {}, headers: {} }, 'test')).toMatchObject(expected);
  });
});
