import { expect, it } from 'vitest';
import { ValueMask } from './value-mask.ts';

it("keeps the end of a line whose last word is a Secret's value with a newline", () => {
  const mask = new ValueMask();
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'a' },
    data: { key: btoa('a long password\n') },
  };
  mask.addStored(secret);
  expect(mask.output('rejected a long password\n')).toBe('rejected ***\n');
});
