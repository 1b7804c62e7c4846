import { describe, expect, it } from 'vitest';
import { markErrorClass } from './error-mark.ts';
import { isRuntimeError, isStatusError, RequeueError, RuntimeError, StatusError, TerminalError } from './index.ts';

/** An error as another copy of this package creates it: of another class, with the same mark. */
function errorOfOtherCopy(name: string, fields: object = {}): unknown {
  class OtherError extends Error {}
  markErrorClass(OtherError, name);
  return Object.assign(new OtherError(), fields);
}

const classes = [RequeueError, RuntimeError, StatusError, TerminalError];

describe('with two copies of the package', () => {
  it.each(classes)('instanceof accepts a $name of the other copy, for that class only', (errorClass) => {
    const error = errorOfOtherCopy(errorClass.name);
    expect(classes.filter((one) => error instanceof one)).toEqual([errorClass]);
  });

  it('isStatusError and isRuntimeError compare the code of an error of the other copy', () => {
    expect(isStatusError(errorOfOtherCopy('StatusError', { code: 422 }), 422)).toBe(true);
    expect(isStatusError(errorOfOtherCopy('StatusError', { code: 404 }), 422)).toBe(false);
    expect(isRuntimeError(errorOfOtherCopy('RuntimeError', { code: 'OWNER_TAKEN' }), 'OWNER_TAKEN')).toBe(true);
  });
});

it('instanceof of a subclass accepts only the errors of that subclass', () => {
  class BadSpec extends TerminalError {}
  expect(new BadSpec() instanceof TerminalError).toBe(true);
  expect(new BadSpec() instanceof BadSpec).toBe(true);
  expect(new TerminalError() instanceof BadSpec).toBe(false);
});

it.each<unknown>([undefined, null, 'TerminalError', Object.assign(new Error(), { name: 'TerminalError' })])(
  '%s is no TerminalError',
  (value) => {
    expect(value instanceof TerminalError).toBe(false);
  },
);
