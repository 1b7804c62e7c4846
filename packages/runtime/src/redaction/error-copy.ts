/**
 * The copy that `redactError` returns. A logger or `JSON.stringify` sees only its enumerable fields, which are the redacted ones. Code can
 * still use it like the original: `instanceof` holds, and `copy.response.status` reads the original through a getter that is not enumerable.
 */
import { inspect } from 'node:util';

/** An error of the same class with `fields`. Each other member reads the original, until someone assigns it a value of its own. */
export function errorCopy(original: Error, fields: PropertyDescriptorMap): Error {
  const copy = new Error();
  delete copy.stack;
  Object.setPrototypeOf(copy, Reflect.getPrototypeOf(original));
  for (const name of memberNames(original)) {
    // The console prints these two even if they are not enumerable.
    if (name === 'cause' || name === 'errors') continue;
    Object.defineProperty(copy, name, {
      get: () => memberOf(original, name),
      set(value) {
        Object.defineProperty(copy, name, { value, enumerable: true, writable: true });
      },
      configurable: true,
    });
  }
  return Object.defineProperties(copy, { ...fields, [inspect.custom]: { value: undefined } });
}

function memberNames(object: object | null): readonly string[] {
  if (object === null || object === Error.prototype) return [];
  const own = Object.getOwnPropertyNames(object).filter((name) => !(name in Object.prototype));
  return [...own, ...memberNames(Reflect.getPrototypeOf(object))];
}

/** Methods and getters may need the private fields of the original. */
function memberOf(original: Error, name: string): unknown {
  const member: unknown = Reflect.get(original, name);
  return typeof member === 'function' ? member.bind(original) : member;
}
