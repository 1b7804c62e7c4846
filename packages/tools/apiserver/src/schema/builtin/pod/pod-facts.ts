/** The parts of the pod that the rules of containers and volumes need. */
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';

export interface PodFacts {
  /** By name; those of a StatefulSet's claim templates, too. */
  readonly volumes: ReadonlyMap<string, JsonObject>;
  /** Names of `spec.resourceClaims`. */
  readonly claims: ReadonlySet<string>;
  readonly gracePeriodSeconds: number | undefined;
  readonly restartPolicy: string;
  /** False if the pod has its own user namespace. */
  readonly sharesHostUsers: boolean;
}

/** `claims` are the names of a StatefulSet's claim templates; each pod gets a volume for every one. */
export function podFacts(spec: JsonObject, claims: readonly string[] = []): PodFacts {
  const volumes = new Map(objectsAt(spec, 'volumes').map((volume) => [textAt(volume, 'name'), volume]));
  for (const name of claims) volumes.set(name, { name, persistentVolumeClaim: { claimName: name } });
  const grace = spec['terminationGracePeriodSeconds'];
  return {
    volumes,
    claims: new Set(objectsAt(spec, 'resourceClaims').map((claim) => textAt(claim, 'name'))),
    gracePeriodSeconds: typeof grace === 'number' ? grace : undefined,
    restartPolicy: textAt(spec, 'restartPolicy'),
    sharesHostUsers: spec['hostUsers'] !== false,
  };
}

export function isPrivileged(container: JsonObject): boolean {
  return objectAt(container, 'securityContext')['privileged'] === true;
}

/** All containers of a spec with the names of their lists. */
export function containersOf(spec: JsonObject): { list: string; index: number; container: JsonObject }[] {
  return ['initContainers', 'containers', 'ephemeralContainers'].flatMap((list) => {
    const items = spec[list];
    return (Array.isArray(items) ? items : []).flatMap((container, index) =>
      isJsonObject(container) ? [{ list, index, container }] : [],
    );
  });
}

/** Whether a container is restarted after it exited with this code, by its own rules and policy or by the pod's. */
export function shouldRestart(spec: JsonObject, name: string, exitCode: number): boolean {
  const found = containersOf(spec).find(({ container }) => container['name'] === name);
  if (found === undefined || found.list === 'ephemeralContainers') return false;
  const isRuled = objectsAt(found.container, 'restartPolicyRules').some((rule) => {
    const { operator, values } = objectAt(rule, 'exitCodes');
    return (Array.isArray(values) && values.includes(exitCode)) === (operator === 'In');
  });
  const policy = found.container['restartPolicy'] ?? spec['restartPolicy'] ?? 'Always';
  return isRuled || policy === 'Always' || (policy === 'OnFailure' && exitCode !== 0);
}
