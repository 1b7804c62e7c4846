/** The field manager that adds `Egress` to the `policyTypes` of a NetworkPolicy. Clusters store this name. */
export const policyTypesManager = 'k8sop-policy-types';
