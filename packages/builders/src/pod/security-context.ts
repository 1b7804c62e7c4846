/** Privileges of one container. */
import { Fluent } from '../fluent.ts';
import type { V1SecurityContext } from '../gen/core/v1.ts';
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';

/** A profile of the container runtime, unconfined, or a profile on the node. */
export type SecurityProfile = 'RuntimeDefault' | 'Unconfined' | { readonly localhost: string };

/** SELinux label of a process; absent parts come from the runtime. */
export interface SeLinux {
  readonly level?: string;
  readonly role?: string;
  readonly type?: string;
  readonly user?: string;
}

/** The API's form of a profile. */
export function profileOf(
  profile: SecurityProfile | undefined,
): { type: string; localhostProfile?: string } | undefined {
  if (profile === undefined) return undefined;
  return typeof profile === 'string' ? { type: profile } : { type: 'Localhost', localhostProfile: profile.localhost };
}

/**
 * Security settings of a container. Where the pod has the same setting, the container's wins.
 *
 *     SecurityContext.restricted().runAsUser(10001)
 *
 * @see https://kubernetes.io/docs/tasks/configure-pod-container/security-context/
 */
export class SecurityContext extends Fluent<V1SecurityContext> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  constructor() {
    super({});
  }

  /**
   * The container settings that the *restricted* Pod Security Standard requires: non-root, no privilege escalation, no capabilities,
   * the runtime's seccomp profile.
   * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
   */
  static restricted(): SecurityContext {
    return new SecurityContext()
      .runAsNonRoot(true)
      .allowPrivilegeEscalation(false)
      .dropCapabilities('ALL')
      .seccomp('RuntimeDefault');
  }

  /** Wraps a plain value unchanged. */
  static from(context: V1SecurityContext): SecurityContext {
    return new SecurityContext().lift(context);
  }

  /** The kubelet does not start the container if it would run as UID 0. */
  runAsNonRoot(on = true): this {
    return this.with({ runAsNonRoot: on });
  }

  /** Mounts the container's root file system read-only. */
  readOnlyRootFilesystem(on = true): this {
    return this.with({ readOnlyRootFilesystem: on });
  }

  /** The UID of the entry point. @default the image's */
  runAsUser(user: number | undefined): this {
    return this.with({ runAsUser: user });
  }

  /** The primary GID of the entry point. @default the image's */
  runAsGroup(group: number | undefined): this {
    return this.with({ runAsGroup: group });
  }

  /** Runs with the privileges of the node's root. */
  privileged(on = true): this {
    return this.with({ privileged: on });
  }

  /** Lets a process gain more privileges than its parent has (setuid, file capabilities). */
  allowPrivilegeEscalation(on = true): this {
    return this.with({ allowPrivilegeEscalation: on });
  }

  /** Drops capabilities; `'ALL'` drops all. Repeated calls append. */
  dropCapabilities(...names: readonly string[]): this {
    const { capabilities } = this.state.fields;
    return this.with({
      capabilities: this.overlay(capabilities ?? {}, { drop: [...(capabilities?.drop ?? []), ...names] }),
    });
  }

  /** Adds capabilities, such as `'NET_BIND_SERVICE'`. Repeated calls append. */
  addCapabilities(...names: readonly string[]): this {
    const { capabilities } = this.state.fields;
    return this.with({
      capabilities: this.overlay(capabilities ?? {}, { add: [...(capabilities?.add ?? []), ...names] }),
    });
  }

  /** Seccomp profile: which system calls are allowed. Replaces the earlier value, also an edit's. */
  seccomp(profile: SecurityProfile | undefined): this {
    return this.with({ seccompProfile: profileOf(profile) });
  }

  /** AppArmor profile. Replaces the earlier value, also an edit's. */
  appArmor(profile: SecurityProfile | undefined): this {
    return this.with({ appArmorProfile: profileOf(profile) });
  }

  /** SELinux label. Replaces the earlier value, also an edit's. */
  seLinux(label: SeLinux | undefined): this {
    return this.with({ seLinuxOptions: { ...optionsOf(label) } });
  }

  protected override get apiType(): string {
    return '@core.SecurityContext';
  }

  protected override subject(): string {
    return 'SecurityContext';
  }
}
