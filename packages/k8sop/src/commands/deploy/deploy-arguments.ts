/** The command line of `k8sop deploy`. */
import type { DeployOptions } from '@k8sop/operator';
import { assertHarmlessEntries } from '@k8sop/operator/plan';
import { type Duration, parseDuration } from '@k8sop/runtime';
import { asUsage, onlyOne, readArguments, UsageError } from '../command.ts';
import { manifestFlags, manifestOptions } from '../manifest-options.ts';
import { engines } from './image.ts';

export const deployUsage = `Usage: k8sop deploy FILE --image IMAGE [options]

Builds the project's Containerfile, pushes the image, and deploys the operator in FILE by the image's digest. If the operator
is installed, the command plans first. It applies the manifests in a safe order, waits for the pods, and removes what the
release dropped. If you interrupt it, the next run continues.

It accepts the options of k8sop manifests, except those that write files. Pass the same ones for each release.

  --image IMAGE         such as registry.example.com/my-operator; an image with a digest is not built
  --no-build            deploy IMAGE as it is
  --engine NAME         podman, docker or buildah (default: the first that works)
  --platform LIST       such as linux/amd64,linux/arm64 (default: that of the cluster's nodes)
  --kubeconfig FILE     default: $KUBECONFIG, or ~/.kube/config
  --context NAME        default: the current context
  --yes                 continue after a disruptive or unknown plan, without asking
  --harmless ENTRY      as in k8sop plan; repeatable
  --allow-read PATH     as in k8sop plan; repeatable
  --force-conflicts     take over fields that another field manager has changed, as with kubectl scale
  --timeout DURATION    limit for each wait, such as that for the pods (default: 5m)
`;

export interface DeployArguments {
  readonly file: string;
  readonly manifests: DeployOptions & { readonly image: string };
  /** Undefined if the image exists already. */
  readonly build: { readonly engine: string | undefined; readonly platform: string | undefined } | undefined;
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly yes: boolean;
  readonly harmless: readonly string[];
  readonly allowRead: readonly string[];
  readonly force: boolean;
  readonly timeoutMs: number;
}

/** @throws UsageError */
export function readDeployArguments(args: readonly string[]): DeployArguments {
  const string = { type: 'string' } as const;
  const flag = { type: 'boolean', default: false } as const;
  const list = { type: 'string', multiple: true } as const;
  const { values, positionals } = readArguments(args, {
    ...manifestFlags,
    'no-build': flag,
    engine: string,
    platform: string,
    kubeconfig: string,
    context: string,
    yes: flag,
    harmless: list,
    'allow-read': list,
    'force-conflicts': flag,
    timeout: string,
  });
  const file = onlyOne(positionals, 'the FILE of the operator, such as src/operator.ts');
  const { image, engine, platform, kubeconfig, context, yes, harmless = [] } = values;
  if (image === undefined || !/^[a-z\d][\w.:/@-]*$/i.test(image)) {
    const given = image === undefined ? '' : ` ${JSON.stringify(image)}`;
    throw new UsageError(`--image${given} must name an image, as in --image registry.example.com/my-operator`);
  }
  if (engine !== undefined && !engines.includes(engine))
    throw new UsageError(`--engine ${engine} must be one of ${engines.join(', ')}`);
  if (platform?.split(',').some((one) => !/^linux(\/\w+){1,2}$/.test(one))) {
    throw new UsageError(`--platform ${platform} must be a list such as linux/amd64,linux/arm64`);
  }
  asUsage(() => assertHarmlessEntries(harmless, '--harmless'));
  return {
    file,
    manifests: { ...manifestOptions(values), image },
    build: values['no-build'] || image.includes('@') ? undefined : { engine, platform },
    kubeconfig,
    context,
    yes,
    harmless,
    allowRead: values['allow-read'] ?? [],
    force: values['force-conflicts'],
    timeoutMs: asUsage(() => parseDuration((values.timeout ?? '5m') as Duration, '--timeout')),
  };
}
