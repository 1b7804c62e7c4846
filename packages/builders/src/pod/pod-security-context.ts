/** Security settings that all containers of a pod share. */
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';
import { appended } from '../overlay.ts';
import { Fluent } from '../fluent.ts';
import type { V1PodSecurityContext } from '../gen/core/v1.ts';
import { profileOf, type SecurityProfile, type SeLinux } from './security-context.ts';
import type { OpenEnumeration } from '../values/open-enumeration.ts';

/**
 * Security settings of a pod.
 *
 *     new PodSecurityContext().runAsNonRoot().fsGroup(2000)
 *
 * @see https://kubernetes.io/docs/tasks/configure-pod-container/security-context/
 */
export class PodSecurityContext extends Fluent<V1PodSecurityContext> {
  protected static override readonly guardedCalls: GuardedCalls = { sysctl: 2 };

  constructor() {
    super({});
  }

  /** The pod settings that the *restricted* Pod Security Standard requires: non-root, and the runtime's seccomp profile. */
  static restricted(): PodSecurityContext {
    return new PodSecurityContext().runAsNonRoot(true).seccomp('RuntimeDefault');
  }

  /** Wraps a plain value unchanged. */
  static from(context: V1PodSecurityContext): PodSecurityContext {
    return new PodSecurityContext().lift(context);
  }

  /** The kubelet does not start a container that would run as UID 0. */
  runAsNonRoot(on = true): this {
    return this.with({ runAsNonRoot: on });
  }

  /** The UID of the containers' entry points. @default the image's */
  runAsUser(user: number | undefined): this {
    return this.with({ runAsUser: user });
  }

  /** The primary GID of the containers' entry points. @default the image's */
  runAsGroup(group: number | undefined): this {
    return this.with({ runAsGroup: group });
  }

  /** The GID that owns the volumes. Every process has it as a supplemental group. */
  fsGroup(group: number | undefined): this {
    return this.with({ fsGroup: group });
  }

  /** When ownership of volumes is changed at mount. @default 'Always' */
  fsGroupChangePolicy<S extends string = never>(
    policy: 'OnRootMismatch' | 'Always' | OpenEnumeration<S> | undefined,
  ): this {
    return this.with({ fsGroupChangePolicy: policy });
  }

  /** Adds supplemental groups to every process. Repeated calls append. */
  supplementalGroups(...groups: readonly number[]): this {
    return this.with({ supplementalGroups: [...(this.state.fields.supplementalGroups ?? []), ...groups] });
  }

  /** Sets a namespaced sysctl. */
  sysctl(name: string, value: string | undefined): this {
    if (value === undefined) return this;
    return this.with({ sysctls: appended(this.state.fields.sysctls, { name, value }) });
  }

  /** Seccomp profile of all containers. Replaces the earlier value, also an edit's. */
  seccomp(profile: SecurityProfile | undefined): this {
    return this.with({ seccompProfile: profileOf(profile) });
  }

  /** AppArmor profile of all containers. Replaces the earlier value, also an edit's. */
  appArmor(profile: SecurityProfile | undefined): this {
    return this.with({ appArmorProfile: profileOf(profile) });
  }

  /** SELinux label of all containers. Replaces the earlier value, also an edit's. */
  seLinux(label: SeLinux | undefined): this {
    return this.with({ seLinuxOptions: { ...optionsOf(label) } });
  }

  protected override get apiType(): string {
    return '@core.PodSecurityContext';
  }

  protected override subject(): string {
    return 'PodSecurityContext';
  }
}
