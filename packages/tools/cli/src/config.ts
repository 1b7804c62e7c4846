/** The types of `k8sop.config.ts`. The commands read that file in `commands/config-file.ts`. */
import type { DeployOptions } from '@k8sop/operator';

/** The settings of one installation: the options of `operator.manifests()`, and what the commands need besides. */
export interface TargetConfig extends DeployOptions {
  /** The operator's module, relative to the configuration file. It replaces the argument FILE. */
  readonly operator?: string;
  /** The file that `k8sop deploy` builds, relative to the configuration file. @default the nearest one in the operator's package */
  readonly containerfile?: string;
  /** What `k8sop deploy` builds for, such as `linux/amd64,linux/arm64`. @default that of the nodes on which the pods can be scheduled */
  readonly platform?: string;
  /** The only kubeconfig context on which these settings are used. @default `--context`, otherwise the current context */
  readonly context?: string;
}

/** The default export of `k8sop.config.ts`. */
export interface Config extends TargetConfig {
  /** Installations that `--target NAME` selects. A target overrides the settings above: objects by key, and `env` by name. */
  readonly targets?: Readonly<Record<string, TargetConfig>>;
}

/** Returns `config` unchanged. It gives `k8sop.config.ts` its types: `export default defineConfig({ … })`. */
export function defineConfig(config: Config): Config {
  return config;
}
