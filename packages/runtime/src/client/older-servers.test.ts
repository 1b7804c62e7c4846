import { expect, it } from 'vitest';
import { asCurrentRejection } from './older-servers.ts';
import { StatusError } from './status-error.ts';

const kind = { apiVersion: 'example.com/v1', kind: 'Site', plural: 'sites', namespaced: true };

it.each([
  [
    'sites "a" is forbidden: ',
    'sites "a" is forbidden: the user cannot create resource "sites" in API group "example.com"',
  ],
  ['sites "a" is forbidden: exceeded quota', 'sites "a" is forbidden: exceeded quota'],
])('names the create permission only in a 403 without a reason: %s', (given, message) => {
  const error = new StatusError(given, { code: 403, reason: 'Forbidden' });
  expect(asCurrentRejection(error, kind, undefined)).toMatchObject({ code: 403, message });
});

it.each([
  ['status', 'phase', 'status.phase'],
  ['status', 'statusCode', 'status.statusCode'],
  ['status', 'status.phase', 'status.phase'],
  ['status', 'metadata.uid', 'metadata.uid'],
  ['status', '<nil>', '<nil>'],
  [undefined, 'data', 'data'],
])('for the subresource %s, names the invalid field %s as %s', (subresource, given, field) => {
  const error = new StatusError('invalid', { code: 422, reason: 'Invalid', details: { causes: [{ field: given }] } });
  expect(asCurrentRejection(error, kind, subresource)).toMatchObject({ code: 422, details: { causes: [{ field }] } });
});
