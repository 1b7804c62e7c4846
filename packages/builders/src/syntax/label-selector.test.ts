import { describe, expect, it } from 'vitest';
import {
  formatSelector,
  LabelSelectorError,
  matchesSelector,
  meetsRequirement,
  parseLabelRequirements,
} from './label-selector.ts';

const labels = { app: 'web', tier: 'front', n: '7', none: '', 'example.com/team': 'a' };
const matches = (text: string): boolean => parseLabelRequirements(text).every((one) => meetsRequirement(one, labels));

describe('label selectors in query form', () => {
  it('are printed sorted by key and value', () => {
    const matchExpressions = [
      { key: 'zone', operator: 'NotIn', values: ['y', 'x'] },
      { key: 'tier', operator: 'In', values: ['front'] },
      { key: 'old', operator: 'DoesNotExist' },
      { key: 'app', operator: 'Exists' },
    ];
    expect(formatSelector({ matchLabels: { n: '7' }, matchExpressions })).toBe(
      'app,n=7,!old,tier in (front),zone notin (x,y)',
    );
  });

  it.each([
    '',
    'app=web',
    'app==web',
    'app!=db',
    'zone!=x',
    'app',
    '!zone',
    '! zone',
    '!constructor',
    'none=,app',
    'tier in (front, back)',
    'tier in(front)',
    'zone notin (x)',
    'none in (x,)',
    'none in (x,,y)',
    'none in ()',
    'example.com/team = a , app = web',
    'n > 5',
    'n<8,n>6',
  ])('"%s" matches', (text) => expect(matches(text)).toBe(true));

  it.each([
    'app=db',
    'zone',
    'constructor',
    '!app',
    'tier notin (front)',
    'zone in (x)',
    'app in (x,)',
    'app=',
    'app=web,tier in (back)',
    'n>7',
    'n<7',
    'zone<7',
    'app>5',
    'none<5',
  ])('"%s" does not match', (text) => expect(matches(text)).toBe(false));

  it.each(['app=web,', ',app', 'a,,b', 'n>x', 'n>', 'ain (b)', 'a in (b c)', 'a in (b', 'a b', '!a=b', 'a=b=c'])(
    '"%s" is rejected',
    (text) => expect(() => parseLabelRequirements(text)).toThrow(LabelSelectorError),
  );
});

describe('label selectors as objects', () => {
  it.each([
    { selector: {}, expected: true },
    { selector: { matchLabels: { app: 'web' }, matchExpressions: [{ key: 'n', operator: 'Exists' }] }, expected: true },
    { selector: { matchLabels: { app: 'db' } }, expected: false },
    { selector: { matchExpressions: [{ key: 'toString', operator: 'Exists' }] }, expected: false },
    { selector: { matchExpressions: [{ key: 'zone', operator: 'Unknown' }] }, expected: false },
  ])('$selector: $expected', ({ selector, expected }) => expect(matchesSelector(selector, labels)).toBe(expected));
});
