/**
 * The texts of a cluster's API server that k8sop parses, because their responses have no field for the same fact. Kubernetes may reword
 * them in any version, so `e2e/test/server-texts.test.ts` provokes each one on a real server. `elided-values.ts` has the patterns of quoted values.
 */

/** RBAC has forbidden a request. Captures its verb, resource and group. From 1.36, a verb can be `impersonate-on:serviceaccount:patch`. */
export const forbidden: RegExp = / cannot ([\w:-]+) resource "([^"]+)"(?: in API group "([^"]*)")?/;
/** Up to 1.31, an apply that lacks the permission to create is forbidden without a reason. */
export const forbiddenWithoutReason: RegExp = / is forbidden:\s*$/;
/** A binding names a role that is missing, or that the server has not loaded yet. */
export const missingRole: RegExp = /RBAC: .* not found/;
export const escalation: RegExp = /attempting to grant RBAC permissions not currently held/;
/** This text and the next are those of the admission plugin `OwnerReferencesPermissionEnforcement`. */
export const ownerChange: RegExp = /cannot set an ownerRef on a resource you can't delete/;
export const blockedOwnerDeletion: RegExp = /you can't set finalizers on/;
/** By a webhook or an admission policy. */
export const denied: RegExp = /denied (the )?request\b/;
export const webhookFailed: RegExp = /failed calling webhook/;
/** The webhook has side effects. */
export const noDryRun: RegExp = /does not support dry run/;
export const notFound: RegExp = /not found/;
/** Captures the namespace. */
export const terminatingNamespace: RegExp = / in namespace (\S+) because /;
/** A quota forbids one more object, and nothing else. Captures the counted resource, such as `jobs.batch`. */
export const objectLimit: RegExp =
  /exceeded quota: \S+ requested: ((?:count\/)?([\w.-]+))=1, used: \1=([1-9]\w*), limited: \1=\3$/;
export const invalid: RegExp = /is invalid/;
/** The wordings for Jobs, pods, StatefulSets, Services, storage classes, role bindings and priority classes. */
export const immutable: RegExp =
  /immutable|may not change|updates to .* are forbidden|cannot change|may not be changed/;
export const portOutOfRange: RegExp = /provided port is not in the valid range/;
export const tooFewProperties: RegExp = /at least \d+ properties/;
/** A field that the schema lacks, or a value of another type. These come with the codes 400 and 500. */
export const undecodable: RegExp = /strict decoding error|failed to create typed patch|failed to convert new object/;
export const undeclaredField: RegExp = /not declared in schema/;
/** Captures the last name of an unknown field's path, in a strict write or in an apply. */
export const unknownField: RegExp = /\.(\w+)(?:"|: field not declared)/g;
/** Captures the manager. A message ends after it if the manager has applied the field, and otherwise continues with `using v1`. */
export const conflict: RegExp = /conflict with "([^"]*)"/;
/** An entry of `managedFields` has a version that the CRD lacks. A write to `/scale` names autoscaling/v1, which no migration fixes. */
export const removedVersion: RegExp = /convert CR to an invalid group\/version: (?!autoscaling\/)/;
/** The server cannot reach its storage, or is stopping. */
export const storageOutage: RegExp = /etcd|rpc error|deadline exceeded|connection re|shutting down/;
