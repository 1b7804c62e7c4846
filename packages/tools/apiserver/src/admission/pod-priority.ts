/**
 * The priority of a pod is that of its class. At most one class is the default.
 *
 * @see https://kubernetes.io/docs/concepts/scheduling-eviction/pod-priority-preemption/
 */
import type { ApiCore } from '../rest/api-core.ts';
import { forbidden } from '../rest/reply/status-error.ts';
import { nameOrGenerateName } from '../rest/write/object-metadata.ts';
import type { Collection } from '../store/collection.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, textAt, textOf } from '../store/read-member.ts';

const pods = { group: '', plural: 'pods' };
const priorityClasses = { group: 'scheduling.k8s.io', plural: 'priorityclasses' };

/** @throws StatusError 403 for an unknown class, or a priority or preemption policy that differs from the class's. */
export function withPriority(pod: KubeObject, { store }: ApiCore): KubeObject {
  const spec = objectAt(pod, 'spec');
  const classes = store.collection('priorityclasses.scheduling.k8s.io');
  const className = textAt(spec, 'priorityClassName');
  const found = className === '' ? defaultClass(classes) : classes.get(className)?.object;
  const deny = (detail: string): Error => forbidden(pods, nameOrGenerateName(pod.metadata), detail);
  if (className !== '' && found === undefined) throw deny(`no PriorityClass with name ${className} was found`);
  const { value: priority = 0, preemptionPolicy = 'PreemptLowerPriority' }: JsonObject = found ?? {};
  const computed = 'must not be provided in pod spec; priority admission controller computed';
  if (spec['priority'] !== undefined && spec['priority'] !== priority) {
    const detail = `(${Number(spec['priority'])}) ${computed} ${Number(priority)} from the given PriorityClass name`;
    throw deny(`the integer value of priority ${detail}`);
  }
  const policy = textAt(spec, 'preemptionPolicy');
  if (policy !== '' && policy !== preemptionPolicy) {
    const detail = `(${policy}) ${computed} ${textOf(preemptionPolicy)} from the given PriorityClass name`;
    throw deny(`the string value of PreemptionPolicy ${detail}`);
  }
  const name = found?.metadata.name;
  const named = name === undefined ? {} : { priorityClassName: name };
  return { ...pod, spec: { ...spec, ...named, priority, preemptionPolicy } };
}

/** Keeps the computed priority fields when a client updates a pod with its original manifest. */
export function keepPriority(pod: KubeObject, _core: ApiCore, old: KubeObject | undefined): KubeObject {
  const [spec, before] = [objectAt(pod, 'spec'), objectAt(old ?? pod, 'spec')];
  const missing = ['priority', 'preemptionPolicy'].flatMap((name) => {
    const value = before[name];
    return spec[name] === undefined && value !== undefined ? [[name, value] as const] : [];
  });
  return missing.length === 0 ? pod : { ...pod, spec: { ...spec, ...Object.fromEntries(missing) } };
}

/** @throws StatusError 403 while another class is the default. */
export function rejectSecondDefault(priorityClass: KubeObject, { store }: ApiCore): KubeObject {
  if (priorityClass['globalDefault'] !== true) return priorityClass;
  const { name } = priorityClass.metadata;
  const known = defaultClass(store.collection('priorityclasses.scheduling.k8s.io'))?.metadata.name;
  if (known === undefined || known === name) return priorityClass;
  const detail = `PriorityClass ${known} is already marked as default. Only one default can exist`;
  throw forbidden(priorityClasses, name, detail);
}

function defaultClass(classes: Collection): KubeObject | undefined {
  let found: KubeObject | undefined;
  classes.forEach(undefined, ({ object }) => {
    if (object['globalDefault'] === true) found ??= object;
  });
  return found;
}
