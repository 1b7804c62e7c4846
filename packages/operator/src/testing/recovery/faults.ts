/** The faults that `checkRecovery` injects, one in each run. Pure. */

export type Fault =
  | { readonly type: 'crash-before' | 'crash-after' | 'lost-response'; readonly write: number; readonly id: string }
  /** `down`: the operator starts again after the step. `missed`: only after the next one, so it never sees the state in between. */
  | { readonly type: 'down' | 'missed'; readonly step: number }
  | { readonly type: 'delayed'; readonly resource: string };

/** A change that the scenario makes. */
export interface Step {
  /** Like `apply Database shop`. */
  readonly name: string;
  /** Whether the scenario reads the cluster before its next step, and so needs the operator. */
  isRead: boolean;
}

/** A write of the operator. */
export interface Write {
  /** Like `patch databases/status default/shop`. */
  readonly name: string;
  /** Identifies the write in other runs, in which names are generated differently and unrelated writes are more or fewer. */
  readonly id: string;
}

/** What happened in a run. */
export interface RunLog {
  readonly writes: Write[];
  readonly steps: Step[];
  /** The resources that the operator watches. */
  readonly watched: Set<string>;
}

export function faultsOf({ writes, steps, watched }: RunLog): readonly Fault[] {
  const atWrite = ['crash-before', 'crash-after', 'lost-response'] as const;
  return [
    ...writes.flatMap(({ id }, index) => atWrite.map((type) => ({ type, write: index + 1, id }))),
    ...steps.map((_, index) => ({ type: 'down', step: index + 1 }) as const),
    ...steps
      .slice(0, -1)
      .flatMap(({ isRead }, index) => (isRead ? [] : [{ type: 'missed', step: index + 1 } as const])),
    ...[...watched].sort().map((resource) => ({ type: 'delayed', resource }) as const),
  ];
}

/** The name for the option `only`, such as `crash-after-4`. */
export function nameOf(fault: Fault): string {
  return `${fault.type}-${'write' in fault ? fault.write : 'step' in fault ? fault.step : fault.resource}`;
}

/** The beginning of a sentence. `log` is that of the run with the fault, and `planned` that of a run without. */
export function describeFault(fault: Fault, log: RunLog, planned: RunLog): string {
  if (fault.type === 'delayed') return `With delayed watch events of ${fault.resource}`;
  if ('step' in fault) {
    const step = (number: number): string => `step ${number} (${planned.steps[number - 1]?.name})`;
    return `With the operator down during ${step(fault.step)}${fault.type === 'missed' ? ` and ${step(fault.step + 1)}` : ''}`;
  }
  const event = {
    'crash-before': 'a crash before',
    'crash-after': 'a crash following',
    'lost-response': 'a lost response to',
  };
  const struck = log.writes.find(({ id }) => id === fault.id)?.name ?? 'never sent';
  return `After ${event[fault.type]} write ${fault.write} of ${planned.writes.length} (${struck})`;
}
