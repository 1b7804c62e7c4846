/** Compares a recorded response with one of this server; values that differ in every run are normalized. */

export interface RecordedState {
  readonly name: string;
  readonly note?: string;
  readonly response: { readonly status: number; readonly body?: unknown; readonly events?: unknown };
}

/**
 * Parses recorded JSON. The recorded cluster added OpenShift's service CA to every pod's token volume; kube-apiserver does not. It ran 1.36,
 * which gives a StatefulSet's `maxUnavailable` no default.
 */
export function parseRecording(text: string): unknown {
  const isUpstream = (source: { configMap?: { name?: string } }): boolean =>
    source.configMap?.name !== 'openshift-service-ca.crt';
  return JSON.parse(text, (key, value) => {
    if (key === 'sources' && Array.isArray(value)) return value.filter(isUpstream);
    if (key === 'rollingUpdate' && value?.partition !== undefined) return { ...value, maxUnavailable: 1 };
    if (key === 'f:rollingUpdate' && value?.['f:partition'] !== undefined) return { ...value, 'f:maxUnavailable': {} };
    return value;
  });
}

const randomParts: readonly (readonly [RegExp, string])[] = [
  [/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g, 'UID'],
  [/\.[0-9a-f]{16}\b/g, '.MOMENT'],
  [/(?<=^|-)[456789bcdf]{7,10}(?=$|\b)/g, 'HASH'],
  [/-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g, '-RANDOM'],
  [/(?<=[a-z]-)2\d{7}\b/g, 'MINUTE'],
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, 'TIME'],
  [/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----\n?/g, 'CERTIFICATE'],
  [/10\.\d+\.\d+\.\d+/g, 'ADDRESS'],
  [/^\d+m?\d*s$/, 'AGE'],
];

function plain(value: unknown, field = ''): unknown {
  if (typeof value === 'string') {
    if (field === 'resourceVersion') return 'REVISION';
    return randomParts.reduce((text, [pattern, word]) => text.replaceAll(new RegExp(pattern, 'g'), word), value);
  }
  if (Array.isArray(value)) {
    const items = value.map((item) => plain(item));
    return ['items', 'managedFields'].includes(field)
      ? items.toSorted((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
      : items;
  }
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).map(([name, member]) => [plain(name), plain(member, name)] as const);
  return Object.fromEntries(fields.toSorted(([a], [b]) => (String(a) < String(b) ? -1 : 1)));
}

/** Each difference as `path: recorded != actual`. */
export function differences({ response: recorded }: RecordedState, { response: actual }: RecordedState): string[] {
  const found: string[] = [];
  compare(recorded.status, actual.status, 'status', found);
  compare(plain(recorded.body), plain(actual.body), 'body', found);
  return found;
}

function compare(a: unknown, b: unknown, path: string, found: string[]): void {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) {
    if (a !== b) found.push(`${path}: ${JSON.stringify(a)} != ${JSON.stringify(b)}`);
    return;
  }
  const [before, now] = [a as Record<string, unknown>, b as Record<string, unknown>];
  for (const key of new Set([...Object.keys(before), ...Object.keys(now)])) {
    compare(before[key], now[key], `${path}.${key}`, found);
  }
}
