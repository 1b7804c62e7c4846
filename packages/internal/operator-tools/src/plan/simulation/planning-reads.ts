/** The objects whose handler has read `ctx.planning`. The plan lacks whatever that handler then skipped. */
import type { AnyKind, Handler } from '@k8sop/runtime';

export class PlanningReads {
  readonly #uids = new Set<string | undefined>();

  get objectCount(): number {
    return this.#uids.size;
  }

  observeHandler(handler: Handler<AnyKind>): Handler<AnyKind> {
    return (ctx) => {
      const get = (): boolean => {
        this.#uids.add(ctx.resource.metadata.uid);
        return true;
      };
      return handler(Object.defineProperty(ctx, 'planning', { get, configurable: true }));
    };
  }
}
