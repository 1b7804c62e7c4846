/** An API server on a manual clock that has only a StatefulSet, and that can be slow, throttle, hang or forbid. */
import { type KubeClient, RuntimeError, StatusError } from '@k8sop/runtime';
import { sleep } from '../../../packages/raft-core/src/driver/persist-effects.ts';
import type { Clock } from '../../../packages/raft-core/src/index.ts';

export type ApiFault = 'slow' | 'throttles' | 'hangs' | 'forbids';

const slowLatencyMs = 1_200;
/** The client gives up on a request after this time. */
const requestLimitMs = 30_000;

export class FaultyApiServer {
  /** The StatefulSet's `spec.replicas`. */
  replicas: number;
  /** Applies to the requests that begin while it is set. */
  fault: ApiFault | undefined;
  latencyMs = 10;

  constructor(replicas: number) {
    this.replicas = replicas;
  }

  /** One round trip of a process with this clock. */
  async request(clock: Clock, signal: AbortSignal): Promise<void> {
    const { fault } = this;
    const latencyMs = fault === 'slow' ? slowLatencyMs : this.latencyMs;
    await sleep(fault === 'hangs' ? requestLimitMs : latencyMs, { clock, signal });
    if (fault === 'hangs') throw new RuntimeError('API_UNREACHABLE', 'the API server does not respond');
    if (fault === 'throttles') throw new StatusError('too many requests', { code: 429, reason: 'TooManyRequests' });
    if (fault === 'forbids') throw new StatusError('forbidden', { code: 403, reason: 'Forbidden' });
  }

  client(clock: Clock): Pick<KubeClient, 'get'> {
    const get = async (_kind: unknown, _key: unknown, { signal }: { signal: AbortSignal }): Promise<unknown> => {
      await this.request(clock, signal);
      return { metadata: { creationTimestamp: '2026-01-01T00:00:00Z' }, spec: { replicas: this.replicas } };
    };
    return { get } as Pick<KubeClient, 'get'>;
  }
}
