/**
 * A project can have two copies of this package, such as `k8sop` beside `@k8sop/operator`. A handler may then throw or test the error
 * class of the copy that does not run it, so `instanceof` accepts the errors of every copy.
 */

/** Call it in a static block of `errorClass`. Its subclasses keep the ordinary `instanceof`. */
export function markErrorClass(errorClass: { readonly prototype: Error }, name: string): void {
  const mark = Symbol.for(`k8sop.${name}`);
  Object.defineProperty(errorClass.prototype, mark, { value: true });
  Object.defineProperty(errorClass, Symbol.hasInstance, {
    value(this: unknown, candidate: unknown): boolean {
      if (this !== errorClass) return Function.prototype[Symbol.hasInstance].call(this, candidate);
      return typeof candidate === 'object' && candidate !== null && mark in candidate;
    },
  });
}
