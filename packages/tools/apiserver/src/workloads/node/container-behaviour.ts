/** The behaviour of containers on simulated nodes, as a test configures it. */
import type { V1Container, V1Pod } from '@k8sop/builders/k8s/core/v1';
import { parseDuration } from '../../store/duration.ts';

/** Selects containers. An absent field matches everything. A string may end in `*`. */
export interface ContainerMatch {
  readonly image?: string;
  readonly container?: string;
  readonly pod?: string;
  readonly namespace?: string;
  /** Labels that the pod has. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** What a container does. Durations are milliseconds or strings such as `30s`. */
export interface ContainerBehaviour {
  /** Its image can't be pulled: `ErrImagePull`, then `ImagePullBackOff`. @default false */
  readonly pullFails?: boolean;
  /** Time to pull the image and start. @default 0 */
  readonly startsAfter?: number | string;
  /** Time from start to ready, or `never`. @default 0 */
  readonly readyAfter?: number | string;
  /**
   * How long it runs until it exits, or `forever`. @default `forever` for sidecars, and for other containers than init
   * containers where they are always restarted, else 0
   */
  readonly runsFor?: number | string;
  /** The exit code. With a code other than 0, the container exits immediately unless `runsFor` is set. @default 0 */
  readonly exitCode?: number;
  /** Time that it takes to stop when its pod is deleted, at most the grace period of the pod. @default 0 */
  readonly stopsAfter?: number | string;
}

/** The behaviour with defaults applied; `undefined` means never. */
export interface ResolvedBehaviour {
  readonly pullFails: boolean;
  readonly startsAfterMs: number;
  readonly readyAfterMs: number | undefined;
  readonly runsForMs: number | undefined;
  readonly exitCode: number;
  readonly stopsAfterMs: number;
}

/** A simulated behaviour. It applies until it is removed. */
export interface Simulation {
  remove(): void;
}

interface Rule {
  readonly match: ContainerMatch;
  readonly behaviour: ContainerBehaviour;
}

export class ContainerBehaviours {
  readonly #rules = new Set<Rule>();
  readonly #changed: () => void;

  /** @param changed Is called when a rule is added or removed. */
  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** Later rules override earlier ones, field by field. Throws RangeError for a malformed duration. */
  add(match: ContainerMatch, behaviour: ContainerBehaviour): Simulation {
    resolve(behaviour, true);
    const rule = { match, behaviour };
    this.#rules.add(rule);
    this.#changed();
    return {
      remove: () => {
        if (this.#rules.delete(rule)) this.#changed();
      },
    };
  }

  clear(): void {
    this.#rules.clear();
  }

  of(pod: V1Pod, container: V1Container): ResolvedBehaviour {
    let behaviour: ContainerBehaviour = {};
    for (const rule of this.#rules) {
      if (matches(rule.match, pod, container)) behaviour = { ...behaviour, ...rule.behaviour };
    }
    const { initContainers = [], restartPolicy = 'Always' } = pod.spec ?? { containers: [] };
    const isInit = initContainers.some(({ name }) => name === container.name);
    return resolve(behaviour, (container.restartPolicy ?? (isInit ? 'Never' : restartPolicy)) === 'Always');
  }
}

function resolve(behaviour: ContainerBehaviour, isService: boolean): ResolvedBehaviour {
  const { pullFails = false, startsAfter = 0, readyAfter = 0, exitCode = 0, stopsAfter = 0 } = behaviour;
  const runsFor = behaviour.runsFor ?? (isService && exitCode === 0 ? 'forever' : 0);
  return {
    pullFails,
    startsAfterMs: parseDuration(startsAfter),
    readyAfterMs: readyAfter === 'never' ? undefined : parseDuration(readyAfter),
    runsForMs: runsFor === 'forever' ? undefined : parseDuration(runsFor),
    exitCode,
    stopsAfterMs: parseDuration(stopsAfter),
  };
}

function matches(match: ContainerMatch, { metadata }: V1Pod, { name, image = '' }: V1Container): boolean {
  return (
    fits(match.image, image) &&
    fits(match.container, name) &&
    fits(match.pod, metadata.name ?? '') &&
    fits(match.namespace, metadata.namespace ?? '') &&
    Object.entries(match.labels ?? {}).every(([key, value]) => metadata.labels?.[key] === value)
  );
}

function fits(pattern: string | undefined, text: string): boolean {
  if (pattern === undefined) return true;
  return pattern.endsWith('*') ? text.startsWith(pattern.slice(0, -1)) : text === pattern;
}
