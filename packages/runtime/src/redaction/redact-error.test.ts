import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RuntimeError } from '../errors.ts';
import { redactError } from './redact-error.ts';
import { redactFields } from './redact-fields.ts';

const failure = (fields: object): Error => Object.assign(new Error('failed'), fields);
const config = { headers: { authorization: 'hunter2' } };
const printed = (value: unknown): string => inspect(value, { depth: null }) + JSON.stringify(value);

describe('the message of a redacted error', () => {
  it.each([
    ['postgres://app:hunter2@db/shop', 'postgres://app:***@db/shop'],
    ['redis://:a/b@c#d@cache:6379', 'redis://:***@cache:6379'],
    ['amqp://app:a@b/c@queue', 'amqp://app:***@queue'],
    ['amqp://app:1234@[::1]:5672', 'amqp://app:***@[::1]:5672'],
    ['nats://a:b@one,nats://a:b@two', 'nats://a:***@one,nats://a:***@two'],
    ['https://hunter2@git/a', 'https://***@git/a'],
    ['http://a:b@idp:80/ann@example.com', 'http://***@idp:80/ann@example.com'],
    ['oci://a:b@registry/app@sha256:ab', 'oci://a:***@registry/app@sha256:ab'],
    ['/a?auth=a&pass=b&pwd=c&jwt=d', '/a?auth=***&pass=***&pwd=***&jwt=***'],
    ['GET /a?access_token=hunter2&page=2 failed', 'GET /a?access_token=***&page=2 failed'],
  ])('masks %s', (message, expected) => {
    expect(redactError(new Error(message)).message).toBe(expected);
  });

  it.each([
    'docker://redis:7.2@sha256:ab',
    'http://idp:8080/ann@example.com',
    'http://[::1]:80/ann@example.com',
    'ssh://git@host:22/a',
    'file:///app/node_modules/@k8sop/a.js:1:2',
    'Command failed: the disk is full',
  ])('keeps %s', (message) => {
    const error = new Error(message);
    expect(redactError(error)).toBe(error);
  });

  it.each(['://a:', 'a:', '@', '?key', 'a'])('is ready before the timeout for 300,000 times %s', (part) => {
    expect(redactError(`db://${part.repeat(300_000)}`)).toBeTypeOf('string');
  });
});

describe('a redacted error', () => {
  it('keeps scalars and the scalars of a plain cause, and names the rest', () => {
    const kept = { code: 7 };
    const error = failure({ ...kept, config, sql: 'hunter2', cause: { status: 409, config } });
    expect(JSON.parse(JSON.stringify(redactError(error)))).toEqual({
      ...kept,
      cause: { status: 409, omitted: 'config' },
      omitted: 'config, sql',
    });
  });

  it("keeps details and problems only in k8sop's own errors", () => {
    const details = [{ value: 'eu-west' }];
    const own = redactError(new RuntimeError('OPTION_INVALID', 'no zone fits', { details }));
    expect(JSON.parse(JSON.stringify(own))).toMatchObject({ details });
    expect(JSON.stringify(redactError(failure({ details, problems: details })))).toBe(
      '{"omitted":"details, problems"}',
    );
  });

  it('keeps its class, its private state and access to omitted fields', () => {
    class Rejection extends Error {
      readonly config = config;
      readonly #team = 'storage';
      team(): string {
        return this.#team;
      }
    }
    const copy = redactError(Object.freeze(new Rejection())) as Rejection;
    expect(copy).toBeInstanceOf(Rejection);
    expect([copy.team(), copy.config, Object.keys(copy)]).toEqual(['storage', config, ['omitted']]);
  });

  it('visits circular and shared errors once', () => {
    const errors = Array.from({ length: 100 }, () => failure({ config }));
    for (const error of errors) Object.assign(error, { errors: [...errors] });
    expect(redactError(errors[0])).toMatchObject({ omitted: 'config' });
  });

  it('has no credential however it is wrapped (invariant `redacted-error`)', async () => {
    const source = fc.constantFrom(
      failure({ config }),
      failure({ accessToken: 'hunter2' }),
      failure({ toJSON: () => ({ config }) }),
      failure({ $metadata: { httpStatusCode: 403 }, CanonicalRequest: 'hunter2' }),
      new DOMException('db://app:hunter2@db'),
    );
    const wrapper = fc.constantFrom<(inner: Error) => Error>(
      (cause) => new Error(cause.message, { cause }),
      (inner) => new Error('failed', { cause: { inner } }),
      (inner) => new AggregateError([inner]),
      (inner) => failure({ inner }),
      (inner) => new RuntimeError('OPTION_INVALID', 'failed', { details: { attempts: [inner] } }),
      (inner) => redactError(inner),
    );
    await fc.assert(
      fc.property(source, fc.array(wrapper), (first, wrappers) => {
        const error = wrappers.reduce((inner, wrap) => wrap(inner), first);
        const before = printed(error);
        expect(printed(redactError(error))).not.toContain('hunter2');
        expect(printed(error)).toBe(before);
      }),
    );
  });
});

describe('the fields of a log line', () => {
  it('are redacted where they hold an error or a thrown value', () => {
    const fields = { err: { config }, results: [{ reason: failure({ config }) }] };
    expect(printed(redactFields(fields))).not.toContain('hunter2');
  });

  it('stay as they are otherwise', () => {
    const fields = { config, link: 'https://portal/approve?token=7' };
    expect(redactFields(fields)).toBe(fields);
  });
});

it('lets a serializer assign an omitted field, and leaves the original unchanged', () => {
  const original = failure({ config, response: { data: 'quota' } });
  const copy = Object.assign(redactError(original), { config: undefined, response: 'quota' });
  expect(JSON.parse(JSON.stringify(copy))).toEqual({ response: 'quota', omitted: 'config, response' });
  expect(original).toMatchObject({ config });
});

it.each(['clientSecret', 'secretAccessKey', 'private_key', 'x-api-key'])('omits the string %s', (name) => {
  expect(printed(redactError(failure({ [name]: 'hunter2' })))).not.toContain('hunter2');
});
