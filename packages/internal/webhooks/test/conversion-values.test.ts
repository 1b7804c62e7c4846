/** Large integers and placeholders, through the conversion webhook's route. */
import { customResource, type StructuralSchema } from '@k8sop/builders/crd';
import { valueProblem } from '@k8sop/builders/internal/crd';
import { noMetrics, silentLogger } from '@k8sop/runtime/internal';
import { type TSchema, Type } from 'typebox';
import { describe, expect, it } from 'vitest';
import { conversionRoute } from '../src/conversion/conversion-review.ts';
import { Converter } from '../src/conversion/converter.ts';
import { placeholder } from '../src/conversion/placeholders.ts';
import { ReviewOutcomes } from '../src/review-outcomes.ts';

type Spec = Record<string, any>; // oxlint-disable-line no-explicit-any -- each case has its own schemas
type Fields = Record<string, TSchema>;

/** Resolves with the JSON of the converted object, or with the failure's message. */
function webhook(v1: Fields, v2: Fields, up: (spec: Spec) => Spec, down: (spec: Spec) => Spec) {
  const conversion = { up: ({ spec }: Spec) => ({ spec: up(spec) }), down: ({ spec }: Spec) => ({ spec: down(spec) }) };
  const versions = { v1: { spec: Type.Object(v1), ...conversion } };
  const kind = customResource({ group: 'example.com', version: 'v2', kind: 'Site', spec: Type.Object(v2), versions });
  const route = conversionRoute(
    [new Converter(kind)],
    new ReviewOutcomes({ logger: silentLogger, metrics: noMetrics }),
  );
  return async (object: string, version: string): Promise<string> => {
    const { body } = await route(
      `{"request":{"uid":"1","desiredAPIVersion":"example.com/${version}","objects":[${object}]}}`,
    );
    return /"convertedObjects":\[(.*)\]\}\}$/.exec(body)?.[1] ?? JSON.parse(body).response.result.message;
  };
}

const site = (version: string, spec: string, metadata = '{"name":"a","uid":"1"}'): string =>
  `{"apiVersion":"example.com/${version}","kind":"Site","metadata":${metadata},"spec":${spec}}`;
const same = (spec: Spec): Spec => spec;

describe('an integer above 2^53', () => {
  const [id, ids] = [Type.Integer(), Type.Array(Type.Integer())];

  it.each([
    [
      'with neighbours that round to the same double',
      '{"ids":[1234567890123456789,1234567890123456790,1234567890123456800]}',
    ],
    ['at the limits of int64', '{"ids":[9223372036854775807,-9223372036854775808,9007199254740993]}'],
    ['in a field that only v2 has', '{"ids":[1234567890123456789],"owner":1234567890123456790}'],
  ])('survives a round trip %s', async (_, spec) => {
    const convert = webhook({ ids }, { ids, owner: Type.Optional(id) }, same, same);
    expect(await convert(await convert(site('v2', spec), 'v1'), 'v2')).toBe(site('v2', spec));
  });

  it('keeps its digits through String() and Number()', async () => {
    const convert = webhook(
      { id },
      { id: Type.String() },
      (spec) => ({ id: String(spec['id']) }),
      (spec) => ({ id: Number(spec['id']) }),
    );
    expect(await convert(site('v1', '{"id":1234567890123456789}'), 'v2')).toBe(
      site('v2', '{"id":"1234567890123456789"}'),
    );
    expect(await convert(site('v2', '{"id":"1234567890123456789"}'), 'v1')).toContain(
      '"spec":{"id":1234567890123456789}',
    );
  });

  it('fails the conversion with the name of the field if it is computed', async () => {
    const convert = webhook(
      { id },
      { id },
      (spec) => ({ id: spec['id'] * 2 }),
      (spec) => ({ id: spec['id'] / 2 }),
    );
    expect(await convert(site('v1', '{"id":1234567890123456789}'), 'v2')).toContain(
      'spec.id of v2 is computed above 2^53',
    );
  });
});

describe('placeholders', () => {
  const word = { type: 'string', pattern: '^[A-Z]{3}-[0-9]{2}$' } as const;

  it.each<StructuralSchema>([
    word,
    { type: 'string', pattern: '^[^ ]+( [^ ]+){4}$', example: '* * * * *' },
    { type: 'string', minLength: 12 },
    { type: 'string', maxLength: 1 },
    { type: 'integer', minimum: 0, exclusiveMinimum: true, maximum: 100, multipleOf: 25 },
    { type: 'integer', maximum: -5 },
    { type: 'number', minimum: 0, maximum: 1, exclusiveMinimum: true, exclusiveMaximum: true },
    { type: 'array', items: word, minItems: 2, maxItems: 2, 'x-kubernetes-list-type': 'set' },
    { type: 'object', additionalProperties: word, minProperties: 2 },
    { type: 'object', properties: { a: word, b: word }, oneOf: [{ required: ['a'] }, { required: ['b'] }] },
  ])('are valid and differ for %j', (schema) => {
    const [first, second] = [placeholder(schema, 0), placeholder(schema, 1)];
    expect([valueProblem(first, schema), valueProblem(second, schema)]).toEqual([undefined, undefined]);
    expect(first).not.toEqual(second);
  });

  const schedules = (options: Record<string, string>) =>
    webhook(
      { hour: Type.String(), keep: Type.Integer() },
      { schedule: Type.String(options), keep: Type.Integer() },
      ({ hour, keep }) => ({ schedule: `0 ${hour} * * *`, keep }),
      ({ schedule, keep }) => ({
        hour: /^[\d*]+ ([\d*]+)( [\d*]+){3}$/.exec(schedule)?.[1] ?? expect.unreachable('not 5 fields'),
        keep,
      }),
    );
  const live = '{"name":"a","uid":"1","resourceVersion":"5","managedFields":[]}';

  it('follow the example of a field, and leave nothing in the result', async () => {
    const convert = schedules({ pattern: '^[^ ]+( [^ ]+){4}$', example: '* * * * *' });
    expect(JSON.parse(await convert(site('v2', '{"keep":1}', live), 'v1')).spec).toEqual({ keep: 1 });
  });

  it('are named in the error that they cause, with what the schema lacks', async () => {
    expect(await schedules({})(site('v2', '{"keep":1}', live), 'v1')).toMatch(
      /invented spec\.schedule="1:1\/1".*`pattern` and an `example`/,
    );
  });
});
