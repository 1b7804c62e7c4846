/** The faults that `checkRecovery` injects, one in each run. Pure. */
import { inTurns } from './in-turns.ts';

type RequestFaultType =
  | 'crash-before'
  | 'crash-after'
  | 'lost-response'
  | 'rejected-write'
  | 'failed-read'
  /** A crash after the write, and the operator starts again only after `outageMs`. */
  | 'outage'
  /** The scenario's next step happens just before the write. */
  | 'race';

export type Fault =
  | { readonly type: RequestFaultType; readonly number: number; readonly request: Request }
  /** `down`: the operator starts again after the step. `missed`: only after the next one, so it never sees the state in between. */
  | { readonly type: 'down' | 'missed'; readonly step: number }
  /** The watch delivers nothing during the step and the next one. */
  | { readonly type: 'stalled'; readonly step: number; readonly resource: string }
  | { readonly type: 'delayed'; readonly resource: string };

/** A change that the scenario makes. */
export interface Step {
  /** Like `apply Database shop`. */
  readonly name: string;
  /** The object that it changes, like `Database default/shop`. */
  readonly target: string | undefined;
  /** Whether that object existed before. */
  readonly existed: boolean;
  /** How many objects of that name had been created before. */
  readonly creations?: number;
  /** Undefined if the step threw. */
  result?: { readonly value: unknown };
  /** The results of the scenario's reads before its next step. */
  readonly reads: { result?: { readonly value: unknown } }[];
}

/** A write of the operator, or a read that a reconcile sent to the API server. */
export interface Request {
  /** Like `patch databases/status default/shop`. */
  readonly name: string;
  /** Identifies the request in other runs, in which names are generated differently and unrelated requests are more or fewer. */
  readonly id: string;
  /** The step that it followed; 0 before the first. */
  readonly step: number;
}

/** What happened in a run. */
export interface RunLog {
  readonly writes: Request[];
  readonly reads: Request[];
  readonly steps: Step[];
  /** The resources that the operator watches. */
  readonly watched: Set<string>;
}

export const outageMs = 300_000;
const sampledTypes = ['rejected-write', 'failed-read', 'outage', 'race', 'stalled'] as const;
export const faultTypes: readonly string[] = [
  'crash-before',
  'crash-after',
  'lost-response',
  'down',
  'missed',
  'delayed',
  ...sampledTypes,
];

export function faultsOf({ writes, reads, steps, watched }: RunLog): readonly Fault[] {
  const at = (requests: readonly Request[], ...types: readonly RequestFaultType[]) =>
    requests.flatMap((request, index) => types.map((type) => ({ type, number: index + 1, request })));
  const numbers = steps.map((_, index) => index + 1);
  const resources = [...watched].sort();
  return [
    ...at(writes, 'crash-before', 'crash-after', 'lost-response'),
    ...numbers.map((step) => ({ type: 'down', step }) as const),
    ...numbers.slice(0, -1).map((step) => ({ type: 'missed', step }) as const),
    ...resources.map((resource) => ({ type: 'delayed', resource }) as const),
    ...at(writes, 'rejected-write', 'outage'),
    ...at(reads, 'failed-read'),
    ...at(writes, 'race').filter(({ request: { step } }) => step > 0 && canComeEarly(steps, step)),
    ...resources.flatMap((resource) =>
      numbers.slice(0, -1).map((step) => ({ type: 'stalled', step, resource }) as const),
    ),
  ];
}

/** A scenario that deletes one of the operator's objects, such as a finished Job, means the object in its settled state. */
function canComeEarly(steps: readonly Step[], index: number): boolean {
  const { name = '', target } = steps[index] ?? {};
  const isApplied = steps.slice(0, index).some((step) => step.target === target && step.name.startsWith('apply '));
  return target !== undefined && (!name.startsWith('delete ') || isApplied);
}

/**
 * All crashes, lost responses, `down`, `missed` and `delayed`, and `budget` of the other faults. The sample exceeds the budget if
 * it must, to have each type of fault for each kind of request.
 */
export function sampleOf(
  faults: readonly Fault[],
  { steps }: RunLog,
  { budget, seed }: { readonly budget: number; readonly seed: number },
): readonly Fault[] {
  const groupOf = (fault: Fault): string => {
    if (!('request' in fault)) return 'resource' in fault ? fault.resource : '';
    const next = fault.type === 'race' ? steps[fault.request.step]?.name.split(' ', 1)[0] : '';
    return `${fault.type} ${fault.request.name.split(' ', 2).join()} ${next}`;
  };
  const optional = faults.filter(({ type }) => sampledTypes.some((sampled) => sampled === type));
  const groupCount = new Set(optional.map(groupOf)).size;
  const omitted = new Set(inTurns(optional, groupOf, seed).slice(Math.max(budget, groupCount)));
  return faults.filter((fault) => !omitted.has(fault));
}

/** The last step that comes before the operator has seen or handled the one before it. Undefined if the fault has no such step. */
export function earlyStepOf(fault: Fault): number | undefined {
  if (fault.type === 'race') return fault.request.step + 1;
  return fault.type === 'missed' || fault.type === 'stalled' ? fault.step + 1 : undefined;
}

/** The name for the options `only` and `skip`, such as `crash-after-4`. */
export function nameOf(fault: Fault): string {
  if ('number' in fault) return `${fault.type}-${fault.number}`;
  return [fault.type, ...('resource' in fault ? [fault.resource] : []), ...('step' in fault ? [fault.step] : [])].join(
    '-',
  );
}

/** The beginning of a sentence. `log` is that of the run with the fault, and `planned` that of a run without. */
export function describeFault(fault: Fault, log: RunLog, planned: RunLog): string {
  const step = (number: number): string => `step ${number} (${planned.steps[number - 1]?.name})`;
  if (fault.type === 'delayed') return `With delayed watch events of ${fault.resource}`;
  if ('step' in fault) {
    const what = fault.type === 'stalled' ? `the watch of ${fault.resource} stalled` : 'the operator down';
    return `With ${what} during ${step(fault.step)}${fault.type === 'down' ? '' : ` and ${step(fault.step + 1)}`}`;
  }
  const event = {
    'crash-before': 'After a crash before write',
    'crash-after': 'After a crash following write',
    'lost-response': 'After a lost response to write',
    'rejected-write': 'After an error 500 for write',
    'failed-read': 'After an error 500 for read',
    outage: `After an outage of ${outageMs / 60_000} minutes following write`,
    race: `With ${step(fault.request.step + 1)} just before write`,
  };
  const list = fault.type === 'failed-read' ? 'reads' : 'writes';
  const struck = log[list].find(({ id }) => id === fault.request.id)?.name ?? 'never sent';
  return `${event[fault.type]} ${fault.number} of ${planned[list].length} (${struck})`;
}
