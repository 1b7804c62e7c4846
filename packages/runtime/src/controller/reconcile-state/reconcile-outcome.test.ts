import { BuilderError } from '@k8sop/builders';
import { type StatusCause, StatusError } from '../../client/status-error.ts';
import { describe, expect, it } from 'vitest';
import { RuntimeError } from '../../errors.ts';
import { Action } from '../contract/action.ts';
import { RequeueError, TerminalError } from '../contract/author-errors.ts';
import { isPanic, outcomeOfAction, outcomeOfError, resultOf } from './reconcile-outcome.ts';

describe('the outcome of a reconcile that returned', () => {
  it.each([
    { action: undefined, type: 'returned', result: 'success' },
    { action: Action.awaitChange(), type: 'awaitChange', result: 'success' },
    { action: Action.requeue('10s'), type: 'requeue', result: 'requeue_after' },
    { action: Action.requeue('0s'), type: 'requeue', result: 'requeue' },
  ])('is $type and counts as $result', ({ action, type, result }) => {
    const outcome = outcomeOfAction(action);
    expect([outcome.type, resultOf(outcome)]).toEqual([type, result]);
  });

  it.each([42, 'soon', null, {}, [], { type: 'requeue' }, { type: 'requeue', afterMs: Number.NaN }, { type: 'sleep' }])(
    'is an error for anything but an Action: %j',
    (action) => {
      expect(() => outcomeOfAction(action as never)).toThrow(/^the handler returned .*; return Action\.requeue/);
    },
  );
});

function rejection(code: number, reason: string, ...causes: readonly StatusCause[]): StatusError {
  return new StatusError(`refused for ${reason}`, { code, reason, details: { causes } });
}

function endingNamespace(name: string): StatusError {
  const message = `configmaps "a" is forbidden: unable to create new content in namespace ${name} because it is being terminated`;
  const details = { causes: [{ reason: 'NamespaceTerminating' }] };
  return new StatusError(message, { code: 403, reason: 'Forbidden', details });
}

describe('the outcome of a reconcile that threw', () => {
  const badPatch = 'failed to create typed patch object (shop/a; /v1, Kind=Secret): .data.key: bad base64';
  it.each([
    { error: new Error('x'), type: 'failed', result: 'error' },
    { error: new TerminalError('x'), type: 'terminal', result: 'error' },
    { error: new RequeueError('x', { after: '7s' }), type: 'requeueError', result: 'requeue_after' },
    { error: new RuntimeError('LEADERSHIP_LOST', 'x'), type: 'interrupted', result: 'requeue' },
    { error: new RuntimeError('RECONCILE_TIMEOUT', 'x'), type: 'failed', result: 'error' },
    { error: endingNamespace('shop'), type: 'namespaceTerminating', result: 'error' },
    { error: endingNamespace('another'), type: 'failed', result: 'error' },
    { error: rejection(422, 'Invalid', { field: 'spec' }), type: 'invalid', result: 'error' },
    { error: new BuilderError('ConfigMap "a"', []), type: 'invalid', result: 'error' },
    { error: new StatusError(badPatch, { code: 500, reason: 'InternalError' }), type: 'invalid', result: 'error' },
    { error: rejection(403, 'Forbidden'), type: 'failed', result: 'error' },
    { error: rejection(422, 'Invalid'), type: 'failed', result: 'error' },
  ])('$error: $type', ({ error, type, result }) => {
    const outcome = outcomeOfError(error, 'shop');
    expect([outcome.type, resultOf(outcome)]).toEqual([type, result]);
  });

  it('distinguishes programming errors from operational errors', () => {
    expect([new TypeError('x'), 'text', new Error('x')].map(isPanic)).toEqual([true, true, false]);
  });
});

describe('durations', () => {
  it.each(['5', '5 m', 'm', '-5', '5d', ''])('rejects %j and shows the valid format', (text) => {
    expect(() => Action.requeue(text as never)).toThrow("as in '5m'");
  });

  it('parses fractions and all units', () => {
    expect((['250ms', '5s', '1.5h', '2m'] as const).map((text) => Action.requeue(text))).toMatchObject(
      [250, 5_000, 5_400_000, 120_000].map((afterMs) => ({ afterMs })),
    );
  });
});
