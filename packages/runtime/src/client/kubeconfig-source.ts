/** Reads the option `kubeconfig`: paths, or a `KubeConfig`. Later errors quote the paths, so content in their place is rejected here. */
import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import { RuntimeError } from '../errors.ts';

/** A `KubeConfig` of any version of `@kubernetes/client-node`. */
export interface KubeConfigLike {
  /** Returns the content of a kubeconfig. k8sop calls it once, so that loading another cluster cannot move a running operator. */
  exportConfig(): string;
}

export interface KubeconfigSource {
  /**
   * The first file that names a cluster, user, context or the current context wins; missing files are skipped unless none
   * exists.
   */
  readonly files: readonly string[];
  /** The content of a `KubeConfig`. `files` then holds only its name for messages, and relative paths start at the working directory. */
  readonly content?: string;
}

/** @throws RuntimeError `KUBECONFIG_INVALID`, which does not quote the value */
export function kubeconfigSource(kubeconfig: string | KubeConfigLike): KubeconfigSource {
  if (typeof kubeconfig !== 'string') {
    if (typeof kubeconfig?.exportConfig === 'function')
      return { files: ['KubeConfig'], content: kubeconfig.exportConfig() };
    throw new RuntimeError(
      'KUBECONFIG_INVALID',
      'the option kubeconfig must be a path, or a KubeConfig of @kubernetes/client-node',
    );
  }
  const files = kubeconfig.split(delimiter).filter((file) => file !== '');
  if (isContent(kubeconfig) && !files.some((file) => existsSync(file))) {
    throw new RuntimeError(
      'KUBECONFIG_INVALID',
      "got a kubeconfig's content in place of its path; write it to a file and pass that path, or in code pass the KubeConfig itself",
    );
  }
  return { files };
}

/** YAML, JSON, or either in base64, as CI systems store a kubeconfig. */
function isContent(value: string): boolean {
  return /:\s|":/.test(value) || Buffer.from(value, 'base64').includes('clusters');
}
