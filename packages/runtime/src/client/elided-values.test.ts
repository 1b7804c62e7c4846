import { describe, expect, it } from 'vitest';
import { withElidedValues } from './elided-values.ts';
import { parseStatusError } from './status-body.ts';

const template = { spec: { containers: [{ env: [{ name: 'PASSWORD', value: 'hunter2: "]}' }], image: 'nginx:1' }] } };
const goTemplate = `core.PodTemplateSpec{ObjectMeta:v1.ObjectMeta{Name:""}, Spec:core.PodSpec{Env:[]core.EnvVar{{Value:"hunter2"}}}}`;

describe('validation errors of the API server', () => {
  it.each([
    { by: 'a current server', value: JSON.stringify(template) },
    { by: 'an older server', value: goTemplate },
  ])('keeps the field and reason, and elides the pod template that $by quotes', ({ value }) => {
    const text = `Job.batch "j" is invalid: [spec.template: Invalid value: ${value}: field is immutable, spec.x: Required value]`;
    expect(withElidedValues(text, false)).toBe(
      'Job.batch "j" is invalid: [spec.template: Invalid value: …: field is immutable, spec.x: Required value]',
    );
  });

  it.each([
    'backups need a bucket when the storage class of the database is local-disk',
    '"bucket" must be set, because the storage class of the database is local-disk',
    "[a, b] and 3 other zones cannot be combined: the region's quota is too small for them",
    'ストレージクラスがローカルの場合はバケットを指定してください'.repeat(3),
  ])('keeps the message of a CEL rule that comes without a value: %s', (message) => {
    const text = `[spec: Invalid value: ${message}, spec.key: Invalid value: "${'hunter2'.repeat(10)}": too long]`;
    const expected = `[spec: Invalid value: ${message}, spec.key: Invalid value: …: too long]`;
    expect([withElidedValues(text, false), withElidedValues(text, true)]).toEqual([expected, expected]);
  });

  it.each([
    '"a b"',
    '1234',
    'true',
    '{"a": "b c"}',
    '["a", "ü"]',
    'map[string]interface {}{"a":"b c"}',
    '[]byte{0x1, 0x2}',
  ])("elides a Secret's value %s", (value) =>
    expect(withElidedValues(`data: Invalid value: ${value}: no`, true)).toBe('data: Invalid value: …: no'),
  );

  it('keeps short values, except those of a Secret', () => {
    const text = 'spec.replicas: Invalid value: -4: must be greater than or equal to 0';
    expect(withElidedValues(text, false)).toBe(text);
    expect(withElidedValues('type: Invalid value: "hunter2": field is immutable', true)).toBe(
      'type: Invalid value: …: field is immutable',
    );
  });

  it('elides values in the message and causes of a response', () => {
    const message = `data: Invalid value: {"password":"hunter2"}: field is immutable when \`immutable\` is set`;
    const details = { kind: 'Secret', name: 's', causes: [{ message, field: 'data' }] };
    const body = Buffer.from(JSON.stringify({ kind: 'Status', code: 422, reason: 'Invalid', message, details }));
    const error = parseStatusError({ status: 422, body, retryAfterMs: undefined }, 'PATCH /');
    expect(JSON.stringify([error.message, error.details])).not.toContain('hunter2');
  });

  it("elides a Secret's value that has the wrong type for its field", () => {
    const wrong = (source: string): string => `expected string, got &value.valueUnstructured{Value:${source}}`;
    const subject = 'failed to create typed patch object (default/s; /v1, Kind=Secret): errors:';
    const list = '[]interface {}{"hunter2}}", "b: c"}';
    const message = `${subject}\n  .stringData.a: ${wrong('1234')}\n  .stringData.b: ${wrong(list)}`;
    const body = Buffer.from(JSON.stringify({ kind: 'Status', code: 500, message }));
    const error = parseStatusError({ status: 500, body, retryAfterMs: undefined }, 'PATCH /');
    expect(error.message).toBe(`${subject}\n  .stringData.a: ${wrong('…')}\n  .stringData.b: ${wrong('…')}`);
  });

  it('drops excerpts of the request', () => {
    const text = 'error found in #10 byte of ...|assword":1}}|..., bigger context ...|{"data":{"password":1}}|...';
    expect(withElidedValues(text, false)).toBe('error found in #10 byte of …, bigger context …');
  });
});
