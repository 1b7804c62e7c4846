/** Stops a command before it writes to an API server that is too old for it. */
import type { KubeObject } from '@k8sop/builders';
import { CommandError } from './command-error.ts';
import { printable } from './terminal.ts';

/** Admission webhooks need `matchConditions`, and managed certificates a ValidatingAdmissionPolicy. */
export function oldestKubernetes(objects: readonly KubeObject[]): string {
  if (objects.some(({ kind }) => kind === 'ValidatingAdmissionPolicy')) return '1.30';
  return objects.some(({ kind }) => kind.endsWith('WebhookConfiguration')) ? '1.28' : '1.26';
}

/** `oldest` is such as `1.30`, and `subject` names what needs it. @throws CommandError `KUBERNETES_TOO_OLD` */
export function assertServerVersion(version: string | undefined, oldest: string, subject: string): void {
  const minorOf = (text = ''): number => Number(/^v?1\.(\d+)/.exec(text)?.[1]);
  if (!(minorOf(version) < minorOf(oldest)) || process.env['K8SOP_SKIP_VERSION_CHECK'] === 'true') return;
  const message = `${subject} needs Kubernetes ${oldest} or later, and the cluster runs ${printable(version ?? '')}; nothing was changed`;
  throw new CommandError('KUBERNETES_TOO_OLD', message);
}
