/** `CommandError`: a failure of a `k8sop` command itself. The command prints its message and its code. Codes are API, messages are not. */

export type CommandErrorCode =
  | 'USAGE' // the command line is wrong: exit code 2, and the code is not printed
  | 'CONFIG_INVALID' // k8sop.config.ts does not load, has a wrong extension, or has an unknown key or a value of the wrong type: the message names the key
  | 'CONTEXT_MISMATCH' // the context is not that of the target, or belongs to another target: nothing was read or changed
  | 'MODULE_INVALID' // the operator's module does not exist, throws while it loads, or does not export one operator
  | 'PACKAGE_INCOMPLETE' // files of the package k8sop or @k8sop/cli are missing, or its peer @k8sop/operator is: install the package that the message names
  | 'DEV_FAILED' // k8sop dev could not apply a sample or start the operator, or the samples did not settle
  | 'PLAN_FAILED' // the plan's process failed or made no progress: nothing was changed
  | 'KUBERNETES_TOO_OLD' // the API server is older than the operator needs: the message names both versions, and nothing was changed
  | 'DEPLOY_REJECTED' // the installation is paused, terminating, not migrated, another tool's, or has other volumes: nothing was changed
  | 'DEPLOY_NEEDS_CONSENT' // the user did not agree, or there is no terminal: nothing was changed; pass --accept or --yes
  | 'DEPLOY_LOCKED' // another deploy or uninstall has held the installation's Lease for a minute: nothing was changed; retry after it
  | 'DEPLOY_WRITE_FAILED' // the API server rejected a write, or its dry run: the message names the object; correct it and retry
  | 'DEPLOY_POD_FAILED' // a new pod cannot start, or has restarted: the message has its log and the way back
  | 'DEPLOY_TIMEOUT' // a wait exceeded --timeout: the message explains what is pending; the same command continues
  | 'DEPLOY_UNREACHABLE' // the API server was unavailable for longer than --timeout: the same command continues
  | 'DEPLOY_OVERTAKEN' // somebody else changed the workload or acquired the Lease during the command: check which release should run
  | 'UNINSTALL_NOT_FOUND' // the cluster has no installation of this name and namespace: the message lists those that it has
  | 'UNINSTALL_BLOCKED' // objects have the operator's finalizer or need its conversion: nothing was removed; the message says how to continue
  | 'CONTAINERFILE_MISSING' // no Containerfile belongs to the operator: add one, name one in k8sop.config.ts, or pass --no-build
  | 'SECRET_IN_CONTEXT' // the build would read a file that may hold credentials: list it in the named ignore file
  | 'PLATFORM_UNKNOWN' // no node that you may list shows the architecture of the pods: pass --platform, or set platform in k8sop.config.ts
  | 'ENGINE_MISSING' // none of podman, docker and buildah works: install or start one, or pass --no-build
  | 'BUILD_FAILED' // the engine did not build the image: nothing was changed
  | 'PUSH_FAILED'; // the engine did not push the image, or reported no digest: nothing was changed in the cluster

export class CommandError extends Error {
  readonly code: CommandErrorCode;

  constructor(code: CommandErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
