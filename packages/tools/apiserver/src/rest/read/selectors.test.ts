import { describe, expect, it } from 'vitest';
import { parseFieldSelector, type SelectableResource } from './field-selector.ts';
import { parseLabelSelector } from './label-selector.ts';

const labels = { app: 'web', tier: 'front', n: '5' };

describe('label selectors', () => {
  it.each([
    ['app=web', true],
    ['app==web,tier!=back', true],
    ['app!=web', false],
    ['missing!=x', true],
    ['app in (api, web)', true],
    ['app notin (api,web)', false],
    ['missing notin (a)', true],
    ['app,!missing', true],
    ['!app', false],
    ['n>4', true],
    ['n<5', false],
    ['app=', false],
    ['', true],
    ['example.com/x in (a)', false],
    ['app notin ()', true],
    ['app in (,web)', true],
    ['constructor', false],
  ])('%s: %s', (text, matches) => {
    expect(parseLabelSelector(text)(labels)).toBe(matches);
  });

  it.each([
    ['a in b', "unable to parse requirement: found 'b' expected: '('"],
    ['a=!!', "found '!', expected: identifier"],
    ['=a', "found '=', expected: !, identifier, or 'end of string'"],
    ['a b', "unable to parse requirement: found 'b', expected: in, notin, =, ==, !=, gt, lt"],
    ['a in (b c)', "found 'c', expected: ',' or ')'"],
    ['-bad', '<nil>: Invalid value: "-bad": name part must consist of alphanumeric characters'],
    ['A/b', '<nil>: Invalid value: "A/b": prefix part a lowercase RFC 1123 subdomain must consist of'],
    ['a in (b,-c,d)', 'values[0][a]: Invalid value: "-c": a valid label must be an empty string or consist of'],
    ['n>x', "values[0]: Invalid value: \"x\": for 'Gt', 'Lt' operators, the value must be an integer"],
    ['a,', "found '', expected: identifier after ','"],
  ])('rejects %s', (text, message) => {
    expect(() => parseLabelSelector(text)).toThrow(message);
  });
});

describe('field selectors', () => {
  const pods: SelectableResource = {
    qualifiedName: 'pods',
    namespaced: true,
    isCustom: false,
    selectableFields: [],
  };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p', namespace: 'n' },
    spec: { nodeName: 'node-1' },
    status: { phase: 'Running' },
  };

  it.each([
    ['metadata.name=p', true],
    ['metadata.name=p,spec.nodeName=node-1', true],
    ['status.phase!=Running', false],
    ['spec.hostNetwork=false', true],
    ['metadata.namespace==other', false],
  ])('%s: %s', (text, matches) => {
    expect(parseFieldSelector(text, pods)(pod)).toBe(matches);
  });

  it('supports the selectable fields of a custom resource', () => {
    const widgets = {
      qualifiedName: 'widgets.e.com',
      namespaced: true,
      isCustom: true,
      selectableFields: ['.spec.color'],
    };
    const widget = { apiVersion: 'e.com/v1', kind: 'Widget', metadata: { name: 'w' }, spec: { color: 'red' } };
    expect(parseFieldSelector('spec.color=red', widgets)(widget)).toBe(true);
    expect(() => parseFieldSelector('spec.size=1', widgets)).toThrow('field label not supported: spec.size');
  });

  it('rejects a term without operator', () => {
    expect(() => parseFieldSelector('zzz', pods)).toThrow("invalid selector: 'zzz'; can't understand 'zzz'");
  });
});
