import { describe, expect, it } from 'vitest';
import { fits } from './generated-string.ts';

const hosts = ['ep-3fa9c1.example.com/app?key=77b0e2', 'ep-08d4e7.example.com/app?key=c91a55'];
const tokens = ['Bearer q7Zk2LmA', 'Bearer Xw91bTre'];
const pem = (body: string) => `-----BEGIN PRIVATE KEY-----\n${body}\n-----END PRIVATE KEY-----\n`;

describe('a generated string', () => {
  it.each([
    ['other ids', 'ep-5be210.example.com/app?key=0f3d98', hosts],
    ['the punctuation of base64', 'Bearer a-9_K+z/', tokens],
    ['no padding', 'Zk2LmAq7', ['q7Zk2Lm=', 'Xw91bTr=']],
    ['a key of another length', pem('MIIE+a\nQ7/k\nZz'), [pem('MIIE+b\nLm='), pem('MIIE+c\nTr=')]],
  ])('may have %s', (_, value, samples) => {
    expect(fits(value, samples)).toBe(true);
  });

  it.each([
    ['a further word beside an id', 'ep-5be210-pooler.example.com/app?key=0f3d98', hosts],
    ['a further word between two ids', 'ep-5be210.example.com/app?pool=on&key=0f3d98', hosts],
    ['undefined in place of a token', 'Bearer undefined', tokens],
    ['nothing in place of a token', 'Bearer ', tokens],
  ])('may not have %s', (_, value, samples) => {
    expect(fits(value, samples)).toBe(false);
  });
});
