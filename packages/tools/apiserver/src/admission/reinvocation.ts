/**
 * A mutating plugin is invoked a second time if another has changed the object since. This applies to the built-in
 * plugins, and those webhooks and policies whose `reinvocationPolicy` is `IfNeeded`. There is no third pass.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/#reinvocation-policy
 */
export class Reinvocation {
  /** Invoked since the last change of the object, and eligible for reinvocation. */
  readonly #invoked = new Set<string>();
  readonly #due = new Set<string>();
  #isNeeded = false;
  #isSecond = false;

  /** A webhook or policy has changed the object: a second round is needed. */
  get isNeeded(): boolean {
    return this.#isNeeded;
  }

  beginSecond(): void {
    this.#isSecond = true;
  }

  /** The second pass only reinvokes; it invokes no plugin for the first time. */
  mayInvoke(id: string): boolean {
    return !this.#isSecond || this.#due.has(id);
  }

  /** Records that `id` was invoked; `policy` is its `reinvocationPolicy`. */
  invoked(id: string, { changed, policy }: { readonly changed: boolean; readonly policy: unknown }): void {
    if (changed) this.changed();
    if (policy === 'IfNeeded') this.#invoked.add(id);
  }

  changed(): void {
    this.#isNeeded = true;
    for (const id of this.#invoked) this.#due.add(id);
    this.#invoked.clear();
  }
}
