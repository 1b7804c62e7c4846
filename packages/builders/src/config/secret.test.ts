import { describe, expect, it } from 'vitest';
import { Secret } from './secret.ts';

describe('Secret.data()', () => {
  it('renders an empty map for an empty record, so that an apply may remove every key', () => {
    expect(new Secret('a').data({}).toJSON().data).toEqual({});
  });

  it('keeps the earlier keys for an empty record', () => {
    expect(new Secret('a').data('key', 'a').data({}).toJSON().data).toEqual({ key: 'YQ==' });
  });
});
