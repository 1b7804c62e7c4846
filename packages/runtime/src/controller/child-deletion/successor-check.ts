/** Whether the API server would accept a child's successor once the child is gone. */
import type { KubeClient } from '../../client/kube-client.ts';
import * as serverTexts from '../../client/server-texts.ts';
import { isServerStatus } from '../../client/status-error.ts';
import { asJson, type JsonObject, type KubeObject } from '../../object/kube-object.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import type { WriteOptions } from '../../write/object-writer.ts';

/**
 * A dry-run create: the server validates an object before it checks quotas, and before it reports AlreadyExists.
 * @throws the rejection of the successor.
 */
export async function assertAcceptedAsNew(
  client: Pick<KubeClient, 'create'>,
  {
    kind,
    desired,
    present,
  }: { readonly kind: ResourceKind; readonly desired: KubeObject; readonly present: KubeObject },
  write: WriteOptions,
): Promise<void> {
  const isService = kind.apiVersion === 'v1' && kind.kind === 'Service';
  try {
    await client.create(kind, isService ? withoutHeldAddresses(desired, present) : desired, { ...write, dryRun: true });
  } catch (error) {
    if (!isServerStatus(error, 409) && !isAtObjectLimit(error, kind)) throw error;
  }
}

/**
 * Whether a quota forbids only one more object of the kind, for which the deletion makes room. The message then names a single resource,
 * whose use equals its limit: `exceeded quota: team, requested: count/jobs.batch=1, used: count/jobs.batch=5, limited: count/jobs.batch=5`.
 */
function isAtObjectLimit(error: unknown, { plural }: ResourceKind): boolean {
  return isServerStatus(error, 403) && serverTexts.objectLimit.exec(error.message)?.[2]?.startsWith(plural) === true;
}

/** The Service without the ports and addresses that its predecessor has allocated. A dry run would reject those as taken. */
function withoutHeldAddresses(desired: KubeObject, present: KubeObject): KubeObject {
  const { spec: { ports = [], healthCheckNodePort, clusterIPs = [] } = {} } = present as KubeObject & {
    readonly spec?: { ports?: readonly JsonObject[]; healthCheckNodePort?: number; clusterIPs?: readonly string[] };
  };
  const held = new Set<unknown>([
    ...ports.map(({ nodePort }) => nodePort),
    healthCheckNodePort,
    ...clusterIPs.filter((ip) => ip !== 'None'),
  ]);
  const isHeld = (name: string, value: unknown): boolean =>
    /^(nodePort|healthCheckNodePort|clusterIPs?)$/.test(name) && [value].flat().every((one) => held.has(one));
  const spec = JSON.stringify(asJson(desired)['spec'] ?? {}, (name, value: unknown) =>
    isHeld(name, value) ? undefined : value,
  );
  return { ...desired, spec: JSON.parse(spec) as object } as KubeObject;
}
