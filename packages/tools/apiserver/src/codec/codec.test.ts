import { describe, expect, it } from 'vitest';
import { decodeBody } from './decode-body.ts';
import { findDuplicateKeys } from './duplicate-keys.ts';
import { encodeYaml } from './encode-yaml.ts';

describe('duplicate keys', () => {
  it.each([
    ['{"a":1,"a":2}', ['a']],
    ['{"a":{"b":1,"b":2},"c":[{"d":1},{"d":1,"d":2}]}', ['a.b', 'c[1].d']],
    ['{"a":"x\\"a\\":","b":[",","{"]}', []],
    ['{"a":1,"\\u0061":2}', ['a']],
    ['[]', []],
  ])('%s reports %j', (text, paths) => {
    expect(findDuplicateKeys(text)).toEqual(paths);
  });
});

describe('nesting', () => {
  const nested = (depth: number): Buffer => Buffer.from('['.repeat(depth) + ']'.repeat(depth));

  it('of 1,000 levels is accepted in JSON, and more is rejected', () => {
    expect(decodeBody(nested(1_000), 'application/json').ok).toBe(true);
    const refused = { ok: false, problem: 'syntax', message: 'exceeded max depth' };
    expect(decodeBody(nested(1_001), 'application/json')).toEqual(refused);
  });

  it('of 100 levels is accepted in YAML, and 100,000 are rejected', () => {
    expect(decodeBody(nested(100), 'application/yaml').ok).toBe(true);
    expect(decodeBody(nested(100_000), 'application/yaml')).toMatchObject({ ok: false, problem: 'syntax' });
  });
});

describe('YAML', () => {
  it('reads scalars as kubectl does', () => {
    const text = 'hostNetwork: yes\ndefaultMode: 0644\nport: 0x50\nlevel: 1e3\ndate: 2001-01-01\nversion: 1.10.0\n';
    expect(decodeBody(Buffer.from(text), 'application/yaml')).toMatchObject({
      value: { hostNetwork: true, defaultMode: 420, port: 80, level: 1000, date: '2001-01-01', version: '1.10.0' },
    });
  });

  it('reads strings as strings and numbers as numbers', () => {
    const decoded = decodeBody(Buffer.from('a: "1"\nb: 1\nc: word\nd:\n- x\n'), 'application/yaml; charset=utf-8');
    expect(decoded).toMatchObject({ ok: true, value: { a: '1', b: 1, c: 'word', d: ['x'] } });
  });

  it.each<{ encoding: string; body: Buffer }>([
    { encoding: 'UTF-8 with a byte order mark', body: Buffer.from('\uFEFFa: Grüße\n') },
    { encoding: 'little-endian UTF-16', body: Buffer.from('\uFEFFa: Grüße\n', 'utf16le') },
    { encoding: 'big-endian UTF-16', body: Buffer.from('\uFEFFa: Grüße\n', 'utf16le').swap16() },
  ])('reads $encoding', ({ body }) => {
    expect(decodeBody(body, 'application/yaml')).toMatchObject({ ok: true, value: { a: 'Grüße' } });
  });

  it.each(['a: Grüße', 'a: café!', 'a: café ok'])(
    'rejects %s in Latin-1 instead of storing other characters',
    (text) => {
      expect(decodeBody(Buffer.from(text, 'latin1'), 'application/yaml')).toEqual({
        ok: false,
        problem: 'syntax',
        message: expect.stringMatching(/^error converting YAML to JSON: yaml: .*not valid for encoding utf-8/),
      });
    },
  );

  it('rejects invalid YAML and unknown media types', () => {
    expect(decodeBody(Buffer.from('a: [1'), 'application/yaml')).toMatchObject({ ok: false, problem: 'syntax' });
    expect(decodeBody(Buffer.from('a'), 'text/plain')).toMatchObject({ ok: false, problem: 'media-type' });
  });

  it('writes sorted keys, quoted look-alikes and lists without indent', () => {
    expect(encodeYaml({ b: ['x'], a: '1', c: 'yes', 'f:m': { '.': {} } })).toBe(
      'a: "1"\nb:\n- x\nc: "yes"\nf:m:\n  .: {}\n',
    );
  });
});
