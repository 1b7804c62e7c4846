import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { applyBody } from './apply-body.ts';

const pieces = ['\\', 'u', 'd83d', '"', ' ', '\u007f', '\u0085', '\u2028', '\ufeff', '\uffff', '\ud83d', '\ude00'];
const strings = fc.array(fc.constantFrom(...pieces)).map((parts) => parts.join(''));

it('is JSON of the same keys and values, with U+FFFD for a lone surrogate', async () => {
  await fc.assert(
    fc.property(strings, (given) => {
      const stored = new TextDecoder('utf-8', { ignoreBOM: true }).decode(Buffer.from(given));
      const body = applyBody({ [given]: given });
      expect(JSON.parse(body)).toEqual({ [stored]: stored });
      expect(body).not.toMatch(/[\u007f\u0085\u2028\ufeff\uffff]/);
    }),
  );
});
