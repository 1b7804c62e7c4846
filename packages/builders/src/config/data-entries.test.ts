import { expect, it } from 'vitest';
import { ConfigMap } from './config-map.ts';
import { Secret } from './secret.ts';

const unset = undefined as never;

it.each([
  ['Secret.data', () => new Secret('a').data('password', unset)],
  ['Secret.data with a record', () => new Secret('a').data({ user: 'app', password: unset })],
  ['Secret.stringData', () => new Secret('a').stringData('password', unset)],
  ['Secret.fromFile', () => new Secret('a').fromFile('password', unset)],
  ['ConfigMap.data', () => new ConfigMap('a').data('password', unset)],
  ['ConfigMap.fromFile', () => new ConfigMap('a').fromFile('password', unset)],
  ['ConfigMap.binaryData', () => new ConfigMap('a').binaryData('password', unset)],
])('%s throws for a key without a value', (_, build) => {
  expect(build).toThrow(/the key .password. has no value; give it one, or omit the key/);
});
