/** An embedded API server that holds the copied objects, and in which the new version's CRDs and RBAC are installed. */
import { randomUUID } from 'node:crypto';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import { readBuiltin } from '@k8sop/apiserver/internal';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { kindOf } from '@k8sop/builders/kinds';
import { groupOf, isCrd, isCustom } from '@k8sop/builders/internal';
import {
  type Clock,
  type ClusterAuth,
  HttpKubeClient,
  isStatusError,
  type KubeObject,
  type ResourceKind,
} from '@k8sop/runtime';
import { isAdmissionKind } from '../findings/admission-gates.ts';
import { crdFindings, crdRejection } from '../findings/crd-findings.ts';
import type { DraftFinding } from '../findings/draft-finding.ts';
import type { Harmless } from '../findings/harmless.ts';
import type { InputGaps } from '../findings/input-gaps.ts';
import { seeingNextEdits } from '../findings/next-edits.ts';
import { versionFindings } from '../findings/version-findings.ts';
import { groupKind, resourceName } from '../identity.ts';
import type { NeededKind } from '../input/operator-needs.ts';
import { withPlaceholders } from '../input/snapshot.ts';
import { note, subjectOf } from '../plan.ts';
import type { OwnVersions } from '../observation/own-versions.ts';

export interface ClusterCopyOptions {
  readonly objects: readonly KubeObject[];
  readonly kinds: readonly NeededKind[];
  readonly gaps: InputGaps;
  /** Of the new version. */
  readonly manifests: readonly KubeObject[];
  /** The CRDs and admission configurations that lead to the operator's webhooks in this process. */
  readonly webhooks: readonly KubeObject[];
  readonly versions: OwnVersions;
  readonly harmless: Harmless;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onChange: (before: KubeObject | undefined, after: KubeObject | undefined) => void;
}

const operatorUser = { kind: 'User', name: 'operator', apiGroup: 'rbac.authorization.k8s.io' };

export class ClusterCopy implements AsyncDisposable {
  readonly admin: HttpKubeClient;
  /** Has only the RBAC permissions of the new manifests. */
  readonly operatorAuth: ClusterAuth;
  readonly #api: ApiServer;
  readonly #options: ClusterCopyOptions;

  private constructor(api: ApiServer, options: ClusterCopyOptions) {
    this.#api = api;
    this.#options = options;
    this.admin = new HttpKubeClient({ auth: authOf(api, 'admin') });
    this.operatorAuth = authOf(api, operatorUser.name);
  }

  static async start(options: ClusterCopyOptions): Promise<ClusterCopy> {
    const { clock, onChange } = options;
    const api = await startApiServer({
      tls: false,
      auth: 'rbac',
      tokens: {
        [randomUUID()]: { name: 'admin', groups: ['system:masters'] },
        [randomUUID()]: { name: operatorUser.name },
      },
      controllers: ['garbage-collector', 'cluster-roles'],
      clock: { nowMs: () => clock.wallMs(), setTimer: (callback, ms) => clock.setTimer(ms, callback) },
      // Simulated time jumps, which must not expire the history that a watch resumes from.
      history: { ms: Number.POSITIVE_INFINITY },
      traceSize: 0,
      objects: objectsToLoad(options),
      onChange: ({ before, after }) => onChange(before as KubeObject | undefined, after as KubeObject | undefined),
    });
    return new ClusterCopy(api, options);
  }

  /** Applies the CRDs, RBAC and webhooks of the new version. Like `kubectl apply`, it continues after a rejected CRD. */
  async install(): Promise<readonly DraftFinding[]> {
    const { manifests, webhooks } = this.#options;
    const findings: (readonly DraftFinding[])[] = [];
    for (const manifest of manifests) {
      if (isCrd(manifest)) {
        const converting = webhooks.filter(isCrd).find(({ metadata }) => metadata.name === manifest.metadata.name);
        findings.push(
          await this.#installCrd(converting ?? manifest, converting === undefined && convertsByWebhook(manifest)),
        );
      } else if (manifest.kind.endsWith('RoleBinding')) await this.#apply({ ...manifest, subjects: [operatorUser] });
      else if (manifest.kind.endsWith('Role')) await this.#apply(manifest);
    }
    for (const configuration of webhooks) if (!isCrd(configuration)) await this.#apply(seeingNextEdits(configuration));
    return findings.flat();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.admin[Symbol.asyncDispose]();
    await this.#api.stop();
  }

  /** `convertsElsewhere`: another program serves the conversion, and the copy must not call it. */
  async #installCrd(manifest: Crd, convertsElsewhere: boolean): Promise<readonly DraftFinding[]> {
    const { objects, kinds, gaps, versions, harmless } = this.#options;
    const installed = objects.filter(isCrd).find(({ metadata }) => metadata.name === manifest.metadata.name);
    const kind = kinds.find((one) => resourceName(one) === manifest.metadata.name);
    if (kind === undefined) return [];
    try {
      const local = await this.#apply(convertsElsewhere ? withoutConversion(manifest) : manifest);
      const applied: Crd = convertsElsewhere
        ? { ...local, spec: { ...local.spec, conversion: { strategy: 'Webhook' } } }
        : local;
      const stored = objects.filter((object) => groupKind(object) === groupKind(kind));
      const [isNew, { apiVersion }] = [gaps.isAbsent(kind), kind];
      const findings = [
        ...crdFindings({
          installed,
          applied,
          isNew,
          objects: stored,
          apiVersion,
          versions,
          harmless,
          convertsElsewhere,
        }),
        ...versionFindings(installed, applied, objects),
      ];
      if (gaps.lacksOtherNamespaces(kind) && findings.some(({ subject }) => subject?.kind === applied.kind)) {
        const summary = 'the change also applies to the objects of other namespaces, which the plan could not list';
        findings.push(note('unknown', summary, subjectOf(manifest)));
      }
      const losesConversion = convertsByWebhook(installed) && !convertsByWebhook(local);
      if (!losesConversion || manifest.spec.versions.length === 1) return findings;
      return [...findings, note('unknown', 'the installed conversion webhook did not run', subjectOf(manifest))];
    } catch (error) {
      if (!isStatusError(error, 422)) throw error;
      return [crdRejection(installed ?? standInCrd(kind, objects), manifest, error.message)];
    }
  }

  async #apply<T extends KubeObject>(object: T): Promise<T> {
    const kind = kindOf(object.apiVersion, object.kind) as unknown as ResourceKind<T>;
    const { signal } = this.#options;
    return (await this.admin.apply(kind, object, { fieldManager: 'kubectl', force: true, signal })).object;
  }
}

/** The credentials of a user of an embedded server, by default of its first. */
export function authOf(api: ApiServer, user?: string): ClusterAuth {
  const tls = api.ca === '' ? {} : { ca: api.ca };
  const credentials = { server: api.url, tls, headers: { authorization: `Bearer ${api.token(user)}` } };
  return { credentials: async () => credentials, refresh: async () => false };
}

function convertsByWebhook(crd: Crd | undefined): boolean {
  return crd?.spec.conversion?.strategy === 'Webhook';
}

/**
 * Webhook configurations and policies are left out: the copy must not call other servers. Built-in objects get the serialization and the
 * defaults of the embedded server's version, or each write would seem to change them.
 */
function objectsToLoad({ objects, kinds, gaps, manifests }: ClusterCopyOptions): readonly KubeObject[] {
  const custom = kinds.filter((kind) => isCustom(kind) && !gaps.isAbsent(kind));
  const installed = new Map(objects.filter(isCrd).map((crd) => [crd.metadata.name, crd]));
  const crds = custom.map((kind) => {
    const crd = installed.get(resourceName(kind));
    installed.delete(resourceName(kind));
    return crd === undefined ? standInCrd(kind, objects) : withoutConversion(crd, kind);
  });
  const needed = new Set([...kinds.filter((kind) => !gaps.isAbsent(kind)).map(groupKind), 'Namespace']);
  const copies = objects
    .filter((object) => needed.has(groupKind(object)) && !isAdmissionKind(object))
    .filter((object) => !isCrd(object) || installed.has(object.metadata.name))
    .map((object) => (isCrd(object) ? withoutConversion(object) : withPlaceholders(readBuiltin(object))));
  const namespaces = new Set([...copies, ...manifests].flatMap(({ metadata }) => metadata.namespace ?? []));
  for (const { kind, metadata } of copies) if (kind === 'Namespace') namespaces.delete(metadata.name ?? '');
  return [...crds, ...copies, ...[...namespaces].map(standInNamespace)];
}

/** A foreign kind is stored in the version that the operator uses, so that no conversion is needed. */
function withoutConversion(crd: Crd, kind?: NeededKind): Crd {
  if (!convertsByWebhook(crd)) return crd;
  const used = crd.spec.versions.find(({ name }) => kind?.ownCrd === false && kind.apiVersion.endsWith(`/${name}`));
  const versions = crd.spec.versions.map((one) => (used === undefined ? one : { ...one, storage: one === used }));
  return { ...crd, spec: { ...crd.spec, versions, conversion: { strategy: 'None' } } };
}

/** For a kind whose CRD was not copied: it accepts any content, in the versions of the copied objects. */
function standInCrd(kind: NeededKind, objects: readonly KubeObject[]): Crd {
  const apiVersions = objects.filter((one) => groupKind(one) === groupKind(kind)).map(({ apiVersion }) => apiVersion);
  const versionsOf = (list: readonly string[]): string[] => [...new Set(list.map((one) => one.split('/')[1] ?? ''))];
  const names = versionsOf([...apiVersions, kind.apiVersion]);
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: resourceName(kind) },
    spec: {
      group: groupOf(kind.apiVersion),
      scope: kind.namespaced ? 'Namespaced' : 'Cluster',
      names: { kind: kind.kind, plural: kind.plural, singular: kind.kind.toLowerCase(), listKind: `${kind.kind}List` },
      versions: names.map((name, index) => ({
        name,
        served: true,
        storage: index === 0,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
        subresources: { status: {} },
      })),
    },
    status: { storedVersions: names.slice(0, 1) },
  };
}

function standInNamespace(name: string): KubeObject {
  const metadata = { name, labels: { 'kubernetes.io/metadata.name': name } };
  return { apiVersion: 'v1', kind: 'Namespace', metadata, status: { phase: 'Active' } } as KubeObject;
}
