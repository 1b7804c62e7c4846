/** The findings of `run-pairs.ts` that are accepted, by their reasons. Any other finding violates the invariant `last-manifest`. */
const accepted: Readonly<Record<string, RegExp>> = {
  // An edit fails.
  'a change of an immutable field fails, and onImmutable can replace the child':
    / edit fails: .*(immutable|may not change|updates to .* are forbidden|pod updates may not|may not be changed|existing toleration|activeDeadlineSeconds: Invalid)/s,
  'a Secret without data would erase its values, so ctx.apply rejects it': /^Secret edit fails: .* would erase /,

  // An edit ends differently from a fresh apply.
  'a workload keeps its size, so that an autoscaler can take over': / edit: spec\.replicas is 3 instead of 1$/,
  'an allocated node port stays': /^Service edit: spec\.ports\.\d\.nodePort is "allocated" instead of absent$/,
  'the IP family policy belongs to the allocated addresses': /^Service edit: spec\.ipFamilyPolicy is "PreferDualStack"/,
  'the API server derives a default pull policy only from the first image':
    / edit: \S+\.imagePullPolicy is "\w+" instead of "\w+"$/,
  'a policy that loses its last egress rule keeps denying egress':
    /^NetworkPolicy edit: spec\.policyTypes\.1 is "Egress"/,
  'an emptied struct is removed, which means the same':
    / edit: \S+\.(affinity|podAntiAffinity|dnsConfig|lifecycle|securityContext|ordinals) is absent instead of \{("start":0)?\}$/,
  'the default settings of a rolling update mean the same as none':
    / edit: spec\.updateStrategy\.rollingUpdate is (absent|\{("maxUnavailable":1,)?"partition":0(,"maxUnavailable":1)?\}|\{"maxSurge":0,"maxUnavailable":1\}) instead of (absent|\{("maxUnavailable":1,)?"partition":0(,"maxUnavailable":1)?\})$/,
  'the account "default" means the same as none, and removing it would restart the pods':
    / edit: \S+\.serviceAccount(Name)? is "default" instead of absent$/,
  'without onImmutable, an emptied account of a Job or a Pod looks like one that admission has filled in':
    /^(Job|Pod) edit: \S+\.serviceAccount(Name)? is "\w+" instead of (absent|"default")$/,
  "the API server derives a Job's completions and labels only at its creation":
    /^Job edit: (spec\.completions is 1|metadata\.labels\.\S*(job-name|controller-uid) is "\w+") instead of absent$/,
  "the API server copies a claim's data source into a second field, and both are immutable":
    /^PersistentVolumeClaim edit: spec\.dataSource(Ref)? is .* instead of absent$/,

  // A restart sends one apply, which changes nothing.
  'the API server replaces a zero value by a default':
    / restart writes: .*((Policy|type|clusterIP|sessionAffinity): [^;]* → ""|"periodSeconds":0\});/,
  'the API server overwrites an empty or deprecated account field':
    / restart writes: .*(\.serviceAccount: |\.serviceAccountName: [^;]* → "";)/,
  'admission adds tolerations to those of a Pod, which an apply replaces whole':
    /^Pod restart writes: .*spec\.tolerations: [^;]* → \[\{/,

  // This release starts on the objects of an earlier one.
  'an edit that has failed under the earlier release may keep failing': / upgrade still fails: /,
  'an upgrade corrects an object that differs from a fresh one': / upgrade corrects the object and changes: /,
};

export function reasonFor(finding: string): string | undefined {
  return Object.keys(accepted).find((reason) => accepted[reason]?.test(finding));
}
