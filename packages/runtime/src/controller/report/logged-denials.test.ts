import { expect, it } from 'vitest';
import { StatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import { LoggedDenials } from './logged-denials.ts';

it('an unreachable API server is logged once for all objects, until a reconcile succeeds', () => {
  const denials = new LoggedDenials();
  const shouldLog = (key: string): boolean => {
    const unreachable = new RuntimeError('API_UNREACHABLE', `PATCH of ${key} failed 5 times`);
    return denials.shouldLog(key, unreachable, { ofNamespace: false });
  };
  expect(['default/a', 'default/b', 'shop/a'].map(shouldLog)).toEqual([true, false, false]);
  denials.forget('default/b');
  expect(shouldLog('default/a')).toBe(true);
});

it('a policy denial is logged once per object, whatever its status code', () => {
  const denials = new LoggedDenials();
  const message = "ValidatingAdmissionPolicy 'freeze' with binding 'freeze' denied request: change freeze";
  const shouldLog = (key: string): boolean =>
    denials.shouldLog(key, new StatusError(message, { code: 422, reason: 'Invalid' }), { ofNamespace: false });
  expect(['default/a', 'default/a', 'default/b'].map(shouldLog)).toEqual([true, false, true]);
});
