/** Counts handled requests by verb, resource and status code. */
import type { RequestInfo } from '../request-info.ts';

export interface RequestCount {
  /** As kube-apiserver labels them: `verb` is a method, except for LIST, WATCH and DELETECOLLECTION. */
  readonly labels: Readonly<Record<string, string>>;
  count: number;
}

/** Clients may request any path, so label sets beyond this number aren't counted. */
const maxKinds = 1_000;

export class RequestCounts {
  readonly #counts = new Map<string, RequestCount>();

  add({ method, verb, group, version, resource, subresource = '' }: RequestInfo, code: number): void {
    const key = `${code} ${method} ${verb} ${group}/${version}/${resource}/${subresource}`;
    const known = this.#counts.get(key);
    if (known !== undefined) {
      known.count++;
    } else if (this.#counts.size < maxKinds) {
      const shownVerb = byVerb.has(verb) ? verb.toUpperCase() : method;
      const labels = { code: `${code}`, group, resource, subresource, verb: shownVerb, version };
      this.#counts.set(key, { labels, count: 1 });
    }
  }

  all(): IterableIterator<Readonly<RequestCount>> {
    return this.#counts.values();
  }
}

const byVerb: ReadonlySet<string> = new Set(['list', 'watch', 'deletecollection']);
