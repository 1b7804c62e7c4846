/** Warns that `kindsIn` lends the operator's RBAC permissions to its users. */
import { type DeployedSpec, partsOf } from '../operator-settings.ts';
import { groupPermissionsOf } from './rbac.ts';

/** The warnings of an operator, or of all operators of a manager. */
export function permissionWarnings(operator: object): readonly string[] {
  return partsOf(operator).controllers.flatMap(({ spec }) => groupWarnings(spec));
}

export function groupWarnings(spec: DeployedSpec): readonly string[] {
  const permissions = groupPermissionsOf(spec);
  if (permissions.length === 0) return [];
  const groups = [...new Set(permissions.map(({ group }) => `'${group}'`))].join(', ');
  const scope = spec.namespaces.length === 0 ? 'the whole cluster' : `the namespaces ${spec.namespaces.join(', ')}`;
  const hasCore = permissions.some(({ group, resource }) => (group === '' || group === '*') && resource === '*');
  const secrets = hasCore ? ', which include Secrets and pods/exec' : '';
  return [
    `whoever can write a ${spec.kind.kind} can use the operator's permissions on kindsIn(${groups}) in ${scope}${secrets}; ` +
      'restrict who can write it, and confine namespaces in the handler',
  ];
}
