/** Field selectors: a fixed set of fields per kind, compared as strings. `metadata.name=a,status.phase!=Failed`. */
import type { KubeObject } from '../../store/kube-object.ts';
import { textOf, valueAt } from '../../store/read-member.ts';
import { badRequest } from '../reply/status-error.ts';

export type FieldSelector = (object: KubeObject) => boolean;

interface Requirement {
  readonly field: string;
  readonly equal: boolean;
  readonly value: string;
}

/** Fields beyond metadata.name and metadata.namespace, by plural.group. */
const fieldsByResource: Readonly<Record<string, readonly string[]>> = {
  pods: [
    'spec.nodeName',
    'spec.restartPolicy',
    'spec.schedulerName',
    'spec.serviceAccountName',
    'spec.hostNetwork',
    'status.phase',
    'status.podIP',
    'status.podIPs',
    'status.nominatedNodeName',
  ],
  events: [
    'involvedObject.kind',
    'involvedObject.namespace',
    'involvedObject.name',
    'involvedObject.uid',
    'involvedObject.apiVersion',
    'involvedObject.resourceVersion',
    'involvedObject.fieldPath',
    'reason',
    'reportingComponent',
    'source',
    'type',
  ],
  'events.events.k8s.io': [
    'regarding.kind',
    'regarding.namespace',
    'regarding.name',
    'regarding.uid',
    'regarding.apiVersion',
    'regarding.resourceVersion',
    'regarding.fieldPath',
    'reason',
    'reportingController',
    'type',
  ],
  secrets: ['type'],
  namespaces: ['status.phase'],
  nodes: ['spec.unschedulable'],
  replicationcontrollers: ['status.replicas'],
  services: ['spec.clusterIP', 'spec.type'],
  'jobs.batch': ['status.successful'],
  'certificatesigningrequests.certificates.k8s.io': ['spec.signerName'],
};

export interface SelectableResource {
  readonly qualifiedName: string;
  readonly namespaced: boolean;
  readonly isCustom: boolean;
  /** JSON paths of a custom resource, such as `.spec.color`. */
  readonly selectableFields: readonly string[];
}

/** @throws StatusError 400 for a selector that can't be parsed or a field that the kind doesn't support. */
export function parseFieldSelector(text: string, resource: SelectableResource): FieldSelector {
  const requirements = splitTerms(text).map((term) => parseTerm(term));
  for (const { field } of requirements) checkField(field, resource);
  const tests = requirements.map(({ field, equal, value }) => {
    const read = readerOf(field);
    return (object: KubeObject): boolean => (read(object) === value) === equal;
  });
  return (object) => tests.every((test) => test(object));
}

/** Commas separate terms unless escaped. */
function splitTerms(text: string): string[] {
  return text.split(/(?<!\\),/).filter((term) => term !== '');
}

function parseTerm(term: string): Requirement {
  const match = /^(?<field>[^=!]*?)\s*(?<operator>!=|==|=)\s*(?<value>.*)$/s.exec(term);
  if (match?.groups === undefined) throw badRequest(`invalid selector: '${term}'; can't understand '${term}'`);
  const { field = '', operator, value = '' } = match.groups;
  return { field, equal: operator !== '!=', value: value.replace(/\\([\\,=])/g, '$1') };
}

function checkField(field: string, resource: SelectableResource): void {
  if (field === 'metadata.name' || (field === 'metadata.namespace' && resource.namespaced)) return;
  const { qualifiedName, isCustom, selectableFields } = resource;
  const declared = isCustom ? selectableFields : fieldsByResource[qualifiedName];
  if (declared?.includes(field) === true || declared?.includes(`.${field}`) === true) return;
  if (declared !== undefined) throw badRequest(`field label not supported: ${field}`);
  throw badRequest(`"${field}" is not a known field selector: only "metadata.name", "metadata.namespace"`);
}

/** The values of some fields when they are absent. */
const absentTexts: Readonly<Record<string, string>> = {
  'spec.hostNetwork': 'false',
  'spec.unschedulable': 'false',
  'status.successful': '0',
};

function readerOf(field: string): (object: KubeObject) => string {
  if (field === 'source') {
    const [component, reporter] = [readerOf('source.component'), readerOf('reportingComponent')];
    return (object) => component(object) || reporter(object);
  }
  const path = (field === 'status.successful' ? 'status.succeeded' : field).split('.');
  return (object) => {
    const value = valueAt(object, path);
    return (typeof value === 'boolean' ? String(value) : textOf(value)) || (absentTexts[field] ?? '');
  };
}
