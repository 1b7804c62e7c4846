/** Wraps an author's validator, so that `false` denies. */

type AdmissionHandler = (request: unknown) => unknown;

/** A finding and not a throw, after which `failurePolicy: 'Ignore'` would admit. */
const denial = {
  message:
    'a validator returned false; return { message } to deny, undefined to admit, or a list such as [condition && { message }]',
};

/** Anything but a function is returned as it is, for the caller's own check. */
export function asValidator(fn: unknown): unknown {
  if (typeof fn !== 'function') return fn;
  return async (request: unknown) => {
    const result = await (fn as AdmissionHandler)(request);
    return result === false ? denial : result;
  };
}
