import { expect, it } from 'vitest';
import { StatusError } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import { LoggedDenials } from './logged-denials.ts';

it('a server that is away is told of once, for whichever object, until a run succeeds', () => {
  const refusals = new LoggedDenials();
  const isNews = (key: string): boolean => {
    const away = new RuntimeError('API_UNREACHABLE', `PATCH of ${key} failed 5 times`);
    return refusals.isNews(key, away, { ofNamespace: false });
  };
  expect(['default/a', 'default/b', 'shop/a'].map(isNews)).toEqual([true, false, false]);
  refusals.forget('default/b');
  expect(isNews('default/a')).toBe(true);
});

it('what a policy denies is told of once for each object, whichever code it chose', () => {
  const refusals = new LoggedDenials();
  const message = "ValidatingAdmissionPolicy 'freeze' with binding 'freeze' denied request: change freeze";
  const isNews = (key: string): boolean =>
    refusals.isNews(key, new StatusError(message, { code: 422, reason: 'Invalid' }), { ofNamespace: false });
  expect(['default/a', 'default/a', 'default/b'].map(isNews)).toEqual([true, false, true]);
});
