import { expect, it } from 'vitest';
import { ConfigMap } from './config-map.ts';
import { Secret } from './secret.ts';

const unset = undefined as never;

it.each([
  ['Secret.data', () => new Secret('a').data('password', unset)],
  ['Secret.data with a record', () => new Secret('a').data({ user: 'app', password: unset })],
  ['Secret.stringData', () => new Secret('a').stringData('password', unset)],
  ['Secret.fromFile', () => new Secret('a').fromFile('password', unset)],
  ['Secret.merge', () => new Secret('a').merge({ stringData: { password: unset } })],
  ['Secret.from', () => Secret.from({ metadata: { name: 'a' }, stringData: { password: unset } })],
  ['ConfigMap.merge', () => new ConfigMap('a').merge({ data: { password: unset } })],
  ['ConfigMap.from', () => ConfigMap.from({ metadata: { name: 'a' }, data: { password: unset } })],
  ['ConfigMap.data', () => new ConfigMap('a').data('password', unset)],
  ['ConfigMap.fromFile', () => new ConfigMap('a').fromFile('password', unset)],
  ['ConfigMap.binaryData', () => new ConfigMap('a').binaryData('password', unset)],
])('%s throws for a key without a value', (_, build) => {
  expect(build).toThrow(/the key .password. has no value; give it one, or omit the key/);
});

it('.merge() keeps the earlier value of a key that is undefined', () => {
  const merged = new ConfigMap('a').data('level', 'info').merge({ data: { level: unset } });
  expect(merged.toJSON().data).toEqual({ level: 'info' });
});
