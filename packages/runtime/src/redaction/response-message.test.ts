import { describe, expect, it } from 'vitest';
import { redactError } from './redact-error.ts';
import { redactFields } from './redact-fields.ts';

const failure = (fields: object) => Object.assign(new Error('status 422'), fields);
const message = 'the plan allows five users';

describe('the reason with which an API has rejected a request', () => {
  it.each([
    { body: { message, input: 'hunter2' } },
    { response: { data: { error: { message } }, config: { auth: 'hunter2' } } },
    { response: { body: { errors: [{ message, value: 'hunter2' }] } } },
    { data: { error: 'invalid_grant', error_description: message } },
    { cause: failure({ body: { detail: message } }) },
  ])('is in the log line, and not in the redacted error: %j', (fields) => {
    const line = redactFields({ err: failure(fields) });
    expect(line['responseMessage']).toBe(message);
    expect(JSON.stringify(line)).not.toContain('hunter2');
    expect(JSON.stringify(redactError(failure(fields)))).not.toContain(message);
  });

  it('is masked before it is truncated', () => {
    const err = failure({ body: { message: `db://app:${'x'.repeat(2_000)}@db ${'y'.repeat(2_000)}` } });
    expect(redactFields({ err })['responseMessage']).toBe('db://app:***@db '.padEnd(1_024, 'y'));
  });

  it.each([
    ['"password" with value "hunter2" fails to match /a/', '"password" with value "***" fails to match /a/'],
    ['"pin" with value "hun" ter"2" fails to match /a/', '"pin" with value "***" fails to match /a/'],
    [
      "field 'pin' with value 'hun'ter2' is invalid for user 'ann'",
      "field 'pin' with value '***' is invalid for user 'ann'",
    ],
    [`"key" with value "${'hunter2'.repeat(200)}" is invalid`, '"key" with value "***"'],
    ['secret "db-credentials" not found', 'secret "db-credentials" not found'],
  ])('masks a quoted value after "with value", and keeps names: %#', (reason, logged) => {
    expect(redactFields({ err: failure({ body: { message: reason } }) })['responseMessage']).toBe(logged);
  });

  it('is not read from a plain cause, which may be the request', () => {
    expect(redactFields({ err: failure({ cause: { body: { message } } }) })).not.toHaveProperty('responseMessage');
  });
});
