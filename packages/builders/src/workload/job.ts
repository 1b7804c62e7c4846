/** Job: pods that run to completion. */
import type { Report } from '../builder-error.ts';
import { limited, type NameRule, subdomain } from '../check/names.ts';
import type { V1Job } from '../gen/batch/v1.ts';
import { type GuardedCalls } from '../guard-calls.ts';
import type { KindToken } from '../kinds/kind-token.ts';
import type { Model } from '../kinds/model.ts';
import type { Container } from '../pod/container.ts';
import { JobWorkload } from './job-workload.ts';

/** Calls a Job needs. */
export type JobCalls = '.container()';

class JobBuilder<M extends JobCalls = JobCalls> extends JobWorkload<V1Job, M> {
  static readonly apiVersion = 'batch/v1';
  static readonly kind = 'Job';
  static readonly plural = 'jobs';
  static readonly namespaced = true;

  protected static override readonly guardedCalls: GuardedCalls = {};

  constructor(name: string) {
    super(name);
  }

  static from(object: Model<V1Job>): Job<never> {
    return new JobBuilder<never>('').withModel(object);
  }

  /** Adds a container. */
  container(container: Container<never>): Job<Exclude<M, '.container()'>> {
    return this.withContainers([container]) as never;
  }

  /** Adds containers. */
  containers(containers: readonly Container<never>[]): Job<Exclude<M, '.container()'>> {
    return this.withContainers(containers) as never;
  }

  /** Stops all pods until resumed. */
  suspend(on = true): this {
    return this.withSpec({ suspend: on });
  }

  /** The Job's name becomes a pod label value, so it is limited to that length. */
  protected override get nameRule(): NameRule {
    return limited(subdomain, 63);
  }

  protected override derive(draft: V1Job): void {
    super.derive(draft);
    this.deriveLabels(draft, { app: draft.metadata.name ?? '' });
  }

  protected override check(object: V1Job, report: Report): void {
    super.check(object, report);
    const { completionMode, completions, parallelism } = object.spec ?? {};
    if (completionMode !== 'Indexed') return;
    if (object.metadata.name?.includes('.')) {
      report('NAME', 'metadata.name', 'an indexed Job uses its name in pod hostnames, which cannot contain dots');
    }
    if (completions === undefined && parallelism !== undefined) {
      report(
        'MISSING_CALL',
        'spec.completions',
        'an indexed Job with .parallelism() needs completions; call .completions()',
      );
    }
  }
}

/**
 * A Job. `.container()` is required. Labels default to `{app: name}`, the restart policy of the pods to Never.
 *
 *     new Job('migrate').backoffLimit(3).container(new Container('job').image('busybox:1').command(['echo', 'hello']))
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/job/
 */
export type Job<M extends JobCalls = JobCalls> = JobBuilder<M>;
export const Job: KindToken<V1Job> & {
  new (name: string): Job;
  /** Wraps a manifest or a client-node model. Adds no defaults and keeps unknown fields. */
  from(object: Model<V1Job>): Job<never>;
} = JobBuilder as never;
