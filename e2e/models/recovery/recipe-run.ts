/** One recipe of the manual in a test cluster, with an object named `main`. Each step returns once the operator is idle. */
import { Event, Job, Pod } from '@k8sop/builders/kinds';
import type { AnyKind } from '@k8sop/operator';
import type { OperatorTest } from '@k8sop/operator/testing';
import type { Declarations } from './cases.ts';

export class RecipeRun {
  readonly t: OperatorTest;
  readonly declared: Declarations;
  readonly #kind: AnyKind;
  #spec: object = {};

  constructor(t: OperatorTest, declared: Declarations, kind: AnyKind | string) {
    this.t = t;
    this.declared = declared;
    this.#kind = typeof kind === 'string' ? declared[kind] : kind;
  }

  /** Creates the object, or changes these fields of its spec. */
  async put(fields: object = {}): Promise<void> {
    const { apiVersion, kind } = this.#kind;
    const spec = { ...this.#spec, ...fields };
    await this.t.apply({ apiVersion, kind, metadata: { name: 'main', labels: { team: 'a' } }, spec });
    this.#spec = spec;
    await this.t.idle();
  }

  /** Deletes the object, or another one. */
  async delete(kind: AnyKind = this.#kind, name = 'main', namespace = 'default'): Promise<void> {
    await this.t.delete(kind, name, { namespace });
    await this.t.idle();
  }

  untilGone(): Promise<void> {
    return this.t.untilGone(this.#kind, 'main');
  }

  async recreate(fields: object = {}): Promise<void> {
    await this.delete();
    await this.untilGone();
    await this.put(fields);
  }

  async passMinutes(minutes: number, times = 1): Promise<void> {
    for (let step = 0; step < times; step++) await this.t.advance(`${minutes}m`);
    await this.t.idle();
  }

  /** Lets a Job whose pods fail reach its `backoffLimit`. */
  passBackoff(): Promise<void> {
    return this.passMinutes(6, 7);
  }

  async evict(pod: string): Promise<void> {
    await this.t.setStatus(Pod, pod, { phase: 'Failed', reason: 'Evicted' });
    await this.t.idle();
  }

  readonly status = async (): Promise<Declarations> =>
    ((await this.t.get(this.#kind, 'main')) as Declarations)['status'];

  /** Like `True Complete`. */
  readonly ready = async (): Promise<string> => {
    const [{ status, reason }] = (await this.status())['conditions'];
    return `${status} ${reason}`;
  };

  /** The messages of the object's events. */
  readonly events = async (): Promise<string> => {
    const own = (await this.t.list(Event)).filter(({ involvedObject }) => involvedObject.kind === this.#kind.kind);
    return own.map(({ message }) => message).join('\n');
  };

  readonly jobImages = async (): Promise<unknown[]> =>
    (await this.t.list(Job)).map(({ spec }) => spec?.template.spec?.containers[0]?.image);

  /** How many Jobs the operator has created, also deleted ones. */
  readonly jobsCreated = (): number =>
    this.t.api.trace
      .requests({ user: 'operator' })
      .filter(
        ({ resource, code, query }) =>
          resource === 'jobs.batch' && code === 201 && !new URLSearchParams(query).has('dryRun'),
      ).length;

  /** Like `db:1 primary`, or `db:2 down` for a pod that is not ready. */
  readonly pods = async (): Promise<string[]> =>
    (await this.t.list(Pod)).map(({ metadata, spec, status }) => {
      const state = status?.containerStatuses?.[0]?.ready ? (metadata.labels?.['role'] ?? 'up') : 'down';
      return `${spec?.containers[0]?.image} ${state}`;
    });
}
