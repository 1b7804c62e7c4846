/**
 * The texts of a cluster's API server that k8sop parses, because their responses have no field for the same fact. Kubernetes may reword
 * them in any version, so `e2e/test/server-texts.test.ts` provokes each one on a real server. `elided-values.ts` has the patterns of quoted values.
 */
export const serverTexts = {
  /** RBAC has forbidden a request. Captures its verb, resource and group. From 1.36, a verb can be `impersonate-on:serviceaccount:patch`. */
  forbidden: / cannot ([\w:-]+) resource "([^"]+)"(?: in API group "([^"]*)")?/,
  /** Up to 1.31, an apply that lacks the permission to create is forbidden without a reason. */
  forbiddenWithoutReason: / is forbidden:\s*$/,
  /** A binding names a role that is missing, or that the server has not loaded yet. */
  missingRole: /RBAC: .* not found/,
  escalation: /attempting to grant RBAC permissions not currently held/,
  /** This text and the next are those of the admission plugin `OwnerReferencesPermissionEnforcement`. */
  ownerChange: /cannot set an ownerRef on a resource you can't delete/,
  blockedOwnerDeletion: /you can't set finalizers on/,
  /** By a webhook or an admission policy. */
  denied: /denied (the )?request\b/,
  webhookFailed: /failed calling webhook/,
  /** The webhook has side effects. */
  noDryRun: /does not support dry run/,
  notFound: /not found/,
  /** Captures the namespace. */
  terminatingNamespace: / in namespace (\S+) because /,
  /** A quota forbids one more object, and nothing else. Captures the counted resource, such as `jobs.batch`. */
  objectLimit: /exceeded quota: \S+ requested: ((?:count\/)?([\w.-]+))=1, used: \1=([1-9]\w*), limited: \1=\3$/,
  invalid: /is invalid/,
  /** The wordings for Jobs, pods, StatefulSets, Services, storage classes, role bindings and priority classes. */
  immutable: /immutable|may not change|updates to .* are forbidden|cannot change|may not be changed/,
  portOutOfRange: /provided port is not in the valid range/,
  tooFewProperties: /at least \d+ properties/,
  /** A field that the schema lacks, or a value of another type. These come with the codes 400 and 500. */
  undecodable: /strict decoding error|failed to create typed patch|failed to convert new object/,
  undeclaredField: /not declared in schema/,
  /** Captures the last name of an unknown field's path, in a strict write or in an apply. */
  unknownField: /\.(\w+)(?:"|: field not declared)/g,
  /** Captures the manager. A message ends after it if the manager has applied the field, and otherwise continues with `using v1`. */
  conflict: /conflict with "([^"]*)"/,
  /** An entry of `managedFields` has a version that the CRD lacks. A write to `/scale` names autoscaling/v1, which no migration fixes. */
  removedVersion: /convert CR to an invalid group\/version: (?!autoscaling\/)/,
  /** The server cannot reach its storage, or is stopping. */
  storageOutage: /etcd|rpc error|deadline exceeded|connection re|shutting down/,
} as const;
