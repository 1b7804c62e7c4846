import { describe, expect, it } from 'vitest';
import { fitName, fitText } from './truncate.ts';

describe('truncation to API limits', () => {
  it.each([
    { text: 'short', maxBytes: 5, fitted: 'short' },
    { text: 'longer', maxBytes: 5, fitted: 'lo…' },
    { text: 'äöü', maxBytes: 6, fitted: 'äöü' },
    { text: 'äöüß', maxBytes: 6, fitted: 'ä…' },
    { text: '😀😀😀', maxBytes: 10, fitted: '😀…' },
  ])('$text in $maxBytes bytes is $fitted', ({ text, maxBytes, fitted }) => {
    expect(fitText(text, maxBytes)).toBe(fitted);
  });

  it('keeps truncated names distinct', () => {
    const [one, two] = ['a', 'b'].map((end) => fitName(`${'x'.repeat(200)}${end}`, 63));
    expect([one?.length, two?.length, one === two]).toEqual([63, 63, false]);
    expect(fitName('webapps.example.com', 63)).toBe('webapps.example.com');
  });
});
