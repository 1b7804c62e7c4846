/** The command line of `k8sop deploy`. */
import type { DeployOptions } from '@k8sop/operator';
import { assertHarmlessEntries, disruptiveActions } from '@k8sop/operator/internal/plan';
import { asUsage, readArguments, timeoutOf, UsageError } from '../../command.ts';
import { manifestFlags } from '../../manifest-options.ts';
import { clusterFlags, operatorFile, resolveSettings, type Settings } from '../../settings.ts';
import { imageProblem } from './image-reference.ts';
import { engines } from './image.ts';

export const deployUsage = `Usage: k8sop deploy [FILE] [options]

Builds the project's Containerfile, pushes the image, and deploys the operator in FILE by the image's digest. If the operator
is installed, the command plans first. It applies the manifests in a safe order, waits for the pods, and removes what the
release dropped. It exits with 0 once all new pods have stayed ready for 10 s. If you interrupt it, the next run continues.

The settings come from k8sop.config.ts. The options of k8sop manifests override them, except those that write files.

  --target NAME         a target of k8sop.config.ts
  --image IMAGE         such as registry.example.com/my-operator; an image with a digest is not built
  --no-build            deploy IMAGE as it is
  --engine NAME         podman, docker or buildah (default: the first that works)
  --platform LIST       such as linux/amd64,linux/arm64 (default: that of the nodes on which the pods can be scheduled)
  --kubeconfig FILE     default: $KUBECONFIG, or ~/.kube/config
  --context NAME        default: that of the target, else the current context
  --accept KINDS        do not ask about these kinds of findings, such as restarts,scales-down; repeatable. The kinds are
                        lost-settings, restarts, replaces, deletes, scales-down, rejects, drops, fails, loops, resumes,
                        replicated and unknown
  --yes                 do not ask about any finding
  --harmless ENTRY      as in k8sop plan; repeatable
  --allow-read PATH     as in k8sop plan; repeatable
  --force-conflicts     take over fields that another field manager has changed, as with kubectl scale
  --timeout DURATION    limit for each wait, such as that for the pods (default: 5m); a number is seconds
`;

const acceptableKinds: readonly string[] = ['lost-settings', ...disruptiveActions, 'replicated', 'unknown'];

export interface DeployArguments extends Settings {
  readonly file: string;
  readonly manifests: DeployOptions & { readonly image: string };
  /** Undefined if the image exists already. */
  readonly build: { readonly engine: string | undefined; readonly platform: string | undefined } | undefined;
  /** Whether the repository has all settings of the pods, because no flag adds one. */
  readonly isConfigured: boolean;
  readonly yes: boolean;
  readonly accept: readonly string[];
  readonly harmless: readonly string[];
  readonly allowRead: readonly string[];
  readonly force: boolean;
  readonly timeoutMs: number;
}

/** @throws UsageError */
export async function readDeployArguments(args: readonly string[]): Promise<DeployArguments> {
  const string = { type: 'string' } as const;
  const flag = { type: 'boolean', default: false } as const;
  const list = { type: 'string', multiple: true } as const;
  const { values, positionals } = readArguments(args, {
    ...clusterFlags,
    ...manifestFlags,
    'no-build': flag,
    engine: string,
    platform: string,
    yes: flag,
    accept: list,
    harmless: list,
    'allow-read': list,
    'force-conflicts': flag,
    timeout: string,
  });
  const settings = await resolveSettings(values, positionals);
  const file = operatorFile(settings);
  const { engine, platform = settings.platform, yes, harmless = [] } = values;
  const { image } = settings.manifests;
  if (image === undefined) {
    throw new UsageError(
      '--image must name an image, as in --image registry.example.com/my-operator, unless k8sop.config.ts sets image',
    );
  }
  const problem = imageProblem(image);
  if (problem !== undefined) {
    const source = values.image === undefined ? `${settings.configFile}: image` : '--image';
    throw new UsageError(`${source} ${JSON.stringify(image)} must name an image: ${problem}`);
  }
  if (engine !== undefined && !engines.includes(engine))
    throw new UsageError(`--engine ${engine} must be one of ${engines.join(', ')}`);
  if (platform?.split(',').some((one) => !/^linux(\/\w+){1,2}$/.test(one))) {
    const source = values.platform === undefined ? `${settings.configFile}: platform` : '--platform';
    throw new UsageError(`${source} ${platform} must be a list such as linux/amd64,linux/arm64`);
  }
  const accept = (values.accept ?? []).flatMap((kinds) => kinds.split(','));
  const wrong = accept.find((kind) => !acceptableKinds.includes(kind));
  if (wrong !== undefined)
    throw new UsageError(`--accept ${JSON.stringify(wrong)} must be one of ${acceptableKinds.join(', ')}`);
  asUsage(() => assertHarmlessEntries(harmless, '--harmless'));
  return {
    ...settings,
    file,
    manifests: { ...settings.manifests, image },
    build: values['no-build'] || image.includes('@') ? undefined : { engine, platform },
    isConfigured:
      settings.configFile !== undefined &&
      !Object.keys(values).some((name) => name !== 'image' && name in manifestFlags),
    yes,
    accept,
    harmless,
    allowRead: values['allow-read'] ?? [],
    force: values['force-conflicts'],
    timeoutMs: timeoutOf(values.timeout ?? '5m'),
  };
}
