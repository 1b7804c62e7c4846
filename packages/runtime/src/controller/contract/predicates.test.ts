import { describe, expect, it } from 'vitest';
import type { Change } from '../../cache/informer.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { anyChange, desiredStateChanged, Predicate } from './predicates.ts';

interface Fields {
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object;
  readonly data?: object;
}

function object({ metadata = {}, ...body }: Fields): KubeObject {
  return { apiVersion: 'v1', kind: 'Thing', metadata: { name: 'a', ...metadata }, ...body };
}

function updated(previous: Fields, now: Fields): Change<KubeObject> {
  return { type: 'updated', previous: object(previous), object: object(now), initial: false };
}

describe('the default predicate', () => {
  it.each([
    { what: 'spec', change: updated({ spec: { a: 1 } }, { spec: { a: 2 } }), runs: true },
    { what: 'the body of a kind without spec', change: updated({ data: { a: 1 } }, { data: {} }), runs: true },
    { what: 'labels', change: updated({}, { metadata: { labels: { a: 'b' } } }), runs: true },
    { what: 'annotations', change: updated({}, { metadata: { annotations: { a: 'b' } } }), runs: true },
    { what: 'finalizers', change: updated({}, { metadata: { finalizers: ['a/b'] } }), runs: true },
    { what: 'deletion', change: updated({}, { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } }), runs: true },
    {
      what: 'generation',
      change: updated({ metadata: { generation: 1 } }, { metadata: { generation: 2 } }),
      runs: true,
    },
    { what: 'status only', change: updated({ status: { a: 1 } }, { status: { a: 2 } }), runs: false },
    { what: 'bookkeeping only', change: updated({}, { metadata: { resourceVersion: '7' } }), runs: false },
    { what: 'the order of fields', change: updated({ spec: { a: 1, b: 2 } }, { spec: { b: 2, a: 1 } }), runs: false },
    { what: 'the order of items', change: updated({ spec: { l: [1, 2] } }, { spec: { l: [2, 1] } }), runs: true },
  ])('$what: runs is $runs', ({ change, runs }) => {
    expect(desiredStateChanged.test(change)).toBe(runs);
  });

  it('passes creations and deletions', () => {
    expect(desiredStateChanged.test({ type: 'added', object: object({}), initial: true })).toBe(true);
    expect(desiredStateChanged.test({ type: 'deleted', object: object({}), initial: false })).toBe(true);
  });
});

describe('composition', () => {
  const change = updated({}, {});
  const yes = new Predicate(() => true);
  const no = new Predicate(() => false);

  it('has and, or, not', () => {
    expect([yes.and(no), yes.or(no), yes.not(), no.not()].map((one) => one.test(change))).toEqual([
      false,
      true,
      false,
      true,
    ]);
    expect(anyChange.test(change)).toBe(true);
  });

  it('passes a change when a predicate throws, also negated', () => {
    const broken = new Predicate(() => {
      throw new Error('bug');
    });
    expect([broken, broken.not(), broken.and(yes)].map((one) => one.test(change))).toEqual([true, true, true]);
  });

  it('passes a change unless each result of a part that throws would reject it', () => {
    const throws = new Predicate(() => {
      throw new Error('bug');
    });
    type Term = readonly [name: string, predicate: Predicate, possible: readonly boolean[]];
    const grown = (terms: readonly Term[]): readonly Term[] => [
      ...terms,
      ...terms.map(([name, one, results]): Term => [`not ${name}`, one.not(), results.map((result) => !result)]),
      ...terms.flatMap(([a, left, ofLeft]) =>
        terms.flatMap(([b, right, ofRight]): Term[] => [
          [`(${a} and ${b})`, left.and(right), ofLeft.flatMap((x) => ofRight.map((y) => [x, y].every(Boolean)))],
          [`(${a} or ${b})`, left.or(right), ofLeft.flatMap((x) => ofRight.map((y) => [x, y].some(Boolean)))],
        ]),
      ),
    ];
    const terms = grown(
      grown([
        ['yes', yes, [true]],
        ['no', no, [false]],
        ['throws', throws, [true, false]],
      ]),
    );
    const wrong = terms.filter(([, predicate, possible]) => predicate.test(change) !== possible.includes(true));
    expect(wrong.map(([name]) => name)).toEqual([]);
  });

  it('calls the test of a subclass', () => {
    class Never extends Predicate {
      override test(): boolean {
        return false;
      }
    }
    expect(yes.and(new Never(() => true)).test(change)).toBe(false);
  });
});
