/** Invariant `accepted-builds`: a builder rejects no object that the API server accepts, apart from the exceptions listed here. */
import { startApiServer } from '@k8sop/apiserver';
import { isBuilderError, type KubeObject, type Problem } from '@k8sop/builders';
import { readAt } from '../../../packages/builders/src/edit/field-path.ts';
import { type ApiAccess, ApiClient } from '../../../packages/tools/apiserver/test/harness/api-client.ts';
import type { Violation } from '../run-seeds.ts';
import { type Change, drawChange } from './changes.ts';
import { builderClassOf } from './subjects.ts';

/** What builders reject on purpose, by the messages of the problems. */
const exceptions: Readonly<Record<string, RegExp>> = {
  'a missing value or an empty list that would mean "all"':
    /Kubernetes reads that as "all"|got no (name|range)|got undefined|got empty items/,
  'a dropped argument':
    /never matches|aggregation overwrites|policyTypes lacks|no default selector|ignores its other parts|the volume stays empty|^flexVolume and|and flexVolume exclude/,
  'what .restricted() forbids': /contradicts \.restricted\(\)/,
  'a disruption budget without a number': /call \.minAvailable\(\) or \.maxUnavailable\(\)/,
};

export interface ValuesModel extends AsyncDisposable {
  generate(seed: number): Change;
  run(change: Change): Promise<Violation | undefined>;
  summary(): { readonly outcomes: Readonly<Record<string, number>> };
}

const namespace = 'shop';

/** With `real`, the embedded API server must also reject each object that a builder and the real one reject. */
export async function openValuesModel(real?: ApiAccess): Promise<ValuesModel> {
  const api = await startApiServer({ controllers: 'none', traceSize: 1 });
  const embedded = await prepared({ url: api.url, ca: api.ca, token: api.token() });
  const server = real === undefined ? embedded : await prepared(real);
  const outcomes: Record<string, number> = {};
  const count = (outcome: string): undefined => void (outcomes[outcome] = (outcomes[outcome] ?? 0) + 1);
  return {
    generate: drawChange,
    async run({ description, group, build }) {
      const { object, problems } = outcomeOf(build);
      if (problems.length === 0) return count('built');
      const problem = problems.find((one) => exceptionOf(one) === undefined);
      if (problem === undefined) return count(exceptionOf(problems[0] as Problem) as string);
      const detail = `${description}; the builder reports ${problem.path}: ${problem.message}`;
      if (object === undefined) return count('not an argument of the call');
      if (isNotForDryRun(object)) return count('not for a dry run');
      const rejection = await rejectionOf(server, object);
      if (rejection?.includes('could not find the requested resource')) return count('not served');
      if (rejection === undefined) return { invariant: `accepted-builds ${group}`, detail };
      if (server === embedded || (await rejectionOf(embedded, object)) !== undefined) return count('rejected by both');
      return { invariant: `the embedded server accepts ${group}`, detail: `${description}; ${rejection}` };
    },
    summary: () => ({ outcomes: { ...outcomes } }),
    async [Symbol.asyncDispose]() {
      for (const client of new Set([embedded, server])) await client[Symbol.asyncDispose]();
      await api.stop();
    },
  };
}

/** It has the objects that the admission of the subjects' pods asks for. */
async function prepared(access: ApiAccess): Promise<ApiClient> {
  const client = new ApiClient(access);
  await client.send('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
  for (const name of ['default', 'web'])
    await client.send('POST', `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name } });
  await client.send('POST', '/apis/scheduling.k8s.io/v1/priorityclasses', {
    metadata: { name: 'important' },
    value: 1,
  });
  return client;
}

/** There is no object if a call throws for its argument, as for a negative duration. */
function outcomeOf(build: Change['build']): { readonly object?: KubeObject; readonly problems: readonly Problem[] } {
  let object: KubeObject | undefined;
  try {
    const builder = build();
    object = builder.unchecked() as KubeObject;
    builder.toJSON();
    return { problems: [] };
  } catch (error) {
    if (!isBuilderError(error)) throw error;
    return { ...(object && { object }), problems: error.problems };
  }
}

function exceptionOf({ message }: Problem): string | undefined {
  return Object.keys(exceptions).find((name) => exceptions[name]?.test(message));
}

/** An apply needs a name for its URL, and only a real write checks the range of a node port. */
function isNotForDryRun(object: KubeObject): boolean {
  const ports = (readAt(object, ['spec', 'ports']) ?? []) as readonly { readonly nodePort?: number }[];
  return !object.metadata?.name || ports.some(({ nodePort = 0 }) => nodePort < 0 || nodePort > 65_535);
}

/** Why the server rejects the object, or the Pod of its template. */
async function rejectionOf(client: ApiClient, object: KubeObject): Promise<string | undefined> {
  const { apiVersion, plural, namespaced } = builderClassOf(object.kind);
  const scope = namespaced ? `/namespaces/${encodeURIComponent(object.metadata?.namespace || namespace)}` : '';
  const name = encodeURIComponent(object.metadata.name ?? '');
  const path = `${apiVersion === 'v1' ? '/api' : '/apis'}/${apiVersion}${scope}/${plural}/${name}`;
  const { status, body } = await client.send(
    'PATCH',
    `${path}?fieldManager=model&force=true&dryRun=All`,
    object,
    'apply',
  );
  if (status >= 300) return body.message ?? String(status);
  const pod = podOf(object);
  return pod && rejectionOf(client, pod);
}

function podOf(workload: KubeObject): KubeObject | undefined {
  const spec = readAt(workload, workload.kind === 'CronJob' ? ['spec', 'jobTemplate', 'spec'] : ['spec']) as
    | object
    | undefined;
  const template = readAt(spec ?? {}, ['template']) as
    | { metadata?: KubeObject['metadata']; spec?: { volumes?: { name: string }[] } }
    | undefined;
  if (template === undefined) return undefined;
  const claims = ((readAt(spec ?? {}, ['volumeClaimTemplates']) ?? []) as KubeObject[]).map(({ metadata }) => ({
    name: metadata?.name,
    persistentVolumeClaim: { claimName: 'claim' },
  }));
  const { labels, annotations } = template.metadata ?? {};
  const volumes = [
    ...claims,
    ...(template.spec?.volumes ?? []).filter(({ name }) => !claims.some((claim) => claim.name === name)),
  ];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'pod', labels, annotations },
    spec: { ...template.spec, volumes },
  } as KubeObject;
}
