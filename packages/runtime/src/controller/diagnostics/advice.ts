/** Warnings for the author of an operator: each topic is logged once, however often it applies. */
import type { LogFields, Logger } from '../../logger.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';

export class Advice {
  readonly #logger: Logger;
  readonly #topics = new Set<string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** `testOperator` repeats a warning with a `code` as a process warning. */
  give(
    topic: string,
    message: string,
    { kind, apiVersion }: Pick<ResourceKind, 'kind' | 'apiVersion'>,
    fields?: LogFields & { readonly code: `K8SOP_${string}` },
  ): void {
    if (!this.begins(topic)) return;
    this.#logger.warn(message, { kind, apiVersion, ...fields });
  }

  /** Whether the topic comes up for the first time. */
  begins(topic: string): boolean {
    const isNew = !this.#topics.has(topic);
    this.#topics.add(topic);
    return isNew;
  }
}
