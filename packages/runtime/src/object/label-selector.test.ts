import { describe, expect, it } from 'vitest';
import { parseLabelSelector } from './label-selector.ts';

describe('parseLabelSelector', () => {
  it('matches only labels that meet every requirement', () => {
    const matches = parseLabelSelector('app=web,tier in (front,edge)');
    expect([matches({ app: 'web', tier: 'edge' }), matches({ app: 'web' })]).toEqual([true, false]);
  });

  it('rejects a malformed selector and quotes the unexpected token', () => {
    expect(() => parseLabelSelector('app=web,tier in front')).toThrow(
      expect.objectContaining({ code: 'OPTION_INVALID', message: expect.stringContaining("found 'front'") }),
    );
  });
});
