/** The name of an operator's workload, unless an option of the manifests gives one. */
import { asElection } from '@k8sop/leader-election';
import { completeSpec, type DeployedSpec, type OperatorSettings } from './operator-settings.ts';

export function workloadName(settings: OperatorSettings): string {
  const { election } = settings.process;
  return settings.identity.deployAs ?? (election && asElection(election).name) ?? defaultName(completeSpec(settings));
}

/** For an operator with neither `.deployAs()` nor a named election. */
export function defaultName({ kind, label }: Pick<DeployedSpec, 'kind' | 'label'>): string {
  return `${label === undefined ? kind.kind : `${kind.kind}-${label}`}-operator`.toLowerCase();
}
