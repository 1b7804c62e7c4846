import { describe, expect, it } from 'vitest';
import { environmentProxy } from './environment-proxy.ts';

const httpsProxy = 'http://proxy.example:3128';

describe('environmentProxy', () => {
  it.each([
    { server: 'https://api.example:6443', noProxy: undefined },
    { server: 'https://api.example:6443', noProxy: 'pi.example,.api.example,other' },
    { server: 'https://api.example:6443', noProxy: 'api.example:443' },
    { server: 'https://10.1.2.3:6443', noProxy: '10.2.0.0/16,10.1.2.30,1.2.3' },
    { server: 'https://[fd00::1]:6443', noProxy: 'fd01::/16' },
  ])('$server with NO_PROXY=$noProxy goes through the proxy', ({ server, noProxy }) => {
    expect(environmentProxy(server, { httpsProxy, noProxy })).toBe(httpsProxy);
  });

  it.each([
    { server: 'https://api.example:6443', noProxy: 'other, API.example' },
    { server: 'https://api.example:6443', noProxy: 'example' },
    { server: 'https://api.example:6443', noProxy: '.example' },
    { server: 'https://api.example:6443', noProxy: '*.example' },
    { server: 'https://api.example:6443', noProxy: 'api.example:6443' },
    { server: 'https://api.example', noProxy: 'api.example:443' },
    { server: 'https://api.example:6443', noProxy: '*' },
    { server: 'https://10.1.2.3:6443', noProxy: '10.1.0.0/16' },
    { server: 'https://10.1.2.3:6443', noProxy: '10.1.2.3' },
    { server: 'https://[fd00::1]:6443', noProxy: 'fd00::/16' },
    { server: 'https://[fd00::1]:6443', noProxy: '[fd00::1]:6443' },
    { server: 'https://localhost:6443', noProxy: undefined },
    { server: 'https://127.0.0.1:6443', noProxy: undefined },
    { server: 'https://[::1]:6443', noProxy: undefined },
    { server: 'http://api.example', noProxy: undefined },
  ])('$server with NO_PROXY=$noProxy is reached directly', ({ server, noProxy }) => {
    expect(environmentProxy(server, { httpsProxy, noProxy })).toBeUndefined();
  });

  it('defaults to HTTP for a proxy without a scheme', () => {
    expect(environmentProxy('http://api.example', { httpProxy: 'proxy:3128' })).toBe('http://proxy:3128');
  });
});
