/** Copies what an operator needs from a cluster. It can only read. */
import { groupOf, isCustom, nestsDeeperThan } from '@k8sop/builders/internal';
import type { V1CustomResourceDefinition } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import * as builtIn from '@k8sop/builders/kinds';
import { CustomResourceDefinition, Deployment, Namespace, Role, StatefulSet } from '@k8sop/builders/kinds';
import { electionRoles } from '@k8sop/leader-election/tools';
import {
  isStatusError,
  type HttpKubeClient,
  type KubeClient,
  type KubeObject,
  type ResourceKind,
  RuntimeError,
} from '@k8sop/runtime';
import { gateKinds } from './gate-kinds.ts';
import { groupKind, resourceName } from '../identity.ts';
import { allowsFinalizers, type Grant, grantKinds, installedGrants, scopeCoverage } from './installed-scope.ts';
import { inventoryNeeds, type NeededKind, type OperatorNeeds } from './operator-needs.ts';
import type { Finder } from './pod-environment.ts';
import { distinct } from './snapshot-file.ts';
import type { Coverage, Snapshot } from './snapshot.ts';

const pageSize = 500;
/** That of the embedded API server, on which a plan runs. A real one stores 10,000 levels, which overflow Node's stack. */
const maxNesting = 1_000;

type ReadOnlyClient = Pick<KubeClient, 'listPage' | 'get' | 'servedVersions'> &
  Partial<Pick<HttpKubeClient, 'serverVersion'>>;
type Scope = Pick<Coverage, 'namespaces' | 'names'>;

export interface ClusterReaderOptions {
  /** Such as `cluster prod`. */
  readonly source: string;
  readonly signal: AbortSignal;
  /** Called after each page, with the number of objects of that kind so far. */
  readonly onPage?: (kind: string, count: number) => void;
}

interface Copy {
  readonly objects: readonly KubeObject[];
  readonly coverage: Coverage;
}

const everything: Scope = { namespaces: [], names: [] };

/** Copies the objects that a plan needs from a cluster, and can only read. Only for k8sop's own packages. */
export class ClusterReader {
  readonly #client: ReadOnlyClient;
  readonly #options: ClusterReaderOptions;

  constructor(client: ReadOnlyClient, options: ClusterReaderOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Returns no objects where reading is forbidden. */
  readonly find: Finder = async (kind, name, namespace) =>
    (await this.#copy(kind, { namespaces: namespace === undefined ? [] : [namespace], names: [name] })).objects;

  /**
   * Records the kinds that it may not read, and continues.
   * @throws RuntimeError `PLAN_FAILED` if it may read none of the kinds that the operator reconciles.
   */
  async snapshot(needs: OperatorNeeds): Promise<Snapshot> {
    const { source } = this.#options;
    const { workload } = needs;
    const copies: Copy[] = [];
    const crds: V1CustomResourceDefinition[] = [];
    const copyCrds = async (of: readonly NeededKind[]): Promise<void> => {
      const names = of.filter(isCustom).map(resourceName);
      if (names.length === 0) return;
      const copy = await this.#copy(CustomResourceDefinition, { namespaces: [], names });
      copies.push(copy);
      crds.push(...(copy.objects as readonly V1CustomResourceDefinition[]));
    };
    const copyKind = async (kind: NeededKind, scope: Scope = kind): Promise<Copy> => {
      const apiVersion = isCustom(kind) ? await this.#versionToRead(kind, crds) : kind.apiVersion;
      const copy = await this.#copy({ ...kind, apiVersion }, scope);
      copies.push(copy);
      return copy;
    };
    await copyCrds(needs.kinds);
    const primaries = needs.kinds.filter(({ primary }) => primary);
    const own = await Promise.all(primaries.map((kind) => copyKind(kind)));
    if (own.length > 0 && own.every(({ coverage }) => coverage.result === 'forbidden')) {
      const resources = primaries.map(resourceName).join(', ');
      throw new RuntimeError(
        'PLAN_FAILED',
        `cannot list ${resources} in ${source} (forbidden); use a context with permission to list them, or --from`,
      );
    }
    const owners = own.flatMap(({ objects }) => objects);
    const listed = inventoryNeeds(needs, owners);
    await copyCrds(listed);
    const kinds = [...needs.kinds, ...listed];
    for (const kind of kinds) if (!kind.primary) await copyKind(kind);
    // A CRD applies to all namespaces, also to those of other installations.
    for (const kind of primaries) if (kind.ownCrd && kind.namespaces.length > 0) await copyKind(kind, everything);
    const watched = kinds.filter(({ namespaced }) => namespaced).map(({ namespaces }) => namespaces);
    const namespaces = watched.some(({ length }) => length === 0) ? [] : [...new Set(watched.flat())];
    for (const kind of gateKinds) copies.push(await this.#copyGates(kind, kind.namespaced ? namespaces : []));
    copies.push(await this.#copy(Namespace, everything));
    for (const kind of [Deployment, StatefulSet, Role]) {
      const names = kind === Role ? electionRoles(workload.name) : [workload.name];
      copies.push(await this.#copy(kind, { namespaces: [workload.namespace], names }));
    }
    const scope = await this.#copyInstalledScope(kinds, workload);
    const denied = scope.some(({ coverage }) => coverage.result === 'forbidden');
    return {
      source,
      objects: distinct([...copies, ...scope].flatMap(({ objects }) => objects)),
      serverVersion: await this.#client.serverVersion?.({ signal: this.#options.signal }),
      coverage: [
        ...copies.map(({ coverage }) => coverage),
        ...(denied ? [{ kind: scopeCoverage, ...everything, result: 'forbidden' } as const] : []),
      ],
    };
  }

  /** The installed release's roles, and the CRDs and the objects with finalizers that only those cover. These copies are partial. */
  async #copyInstalledScope(kinds: readonly NeededKind[], workload: OperatorNeeds['workload']): Promise<Copy[]> {
    const copies = await Promise.all(
      grantKinds.map((kind) => this.#copy(kind, { namespaces: [], names: [workload.name] })),
    );
    const isCopied = ({ resource, namespace = '' }: Grant): boolean =>
      kinds.some(
        (kind) =>
          resourceName(kind) === resource &&
          kind.names.length === 0 &&
          (kind.namespaces.length === 0 || kind.namespaces.includes(namespace)),
      );
    const grants = installedGrants(
      copies.flatMap(({ objects }) => objects),
      workload,
    );
    for (const grant of grants.filter((one) => one.verbs.includes('list') && !isCopied(one))) {
      const { resource, namespace } = grant;
      let kind = Object.values(builtIn).find((one) => 'plural' in one && resourceName(one) === resource) as
        | ResourceKind
        | undefined;
      if (kind === undefined) {
        const copy = await this.#copy(CustomResourceDefinition, { namespaces: [], names: [resource] });
        copies.push(copy);
        kind = (copy.objects as readonly V1CustomResourceDefinition[]).map(kindOfCrd)[0];
      }
      if (kind === undefined || !allowsFinalizers(grant)) continue;
      const copy = await this.#copy(kind, { namespaces: namespace === undefined ? [] : [namespace], names: [] });
      copies.push({ ...copy, objects: copy.objects.filter(({ metadata }) => metadata.finalizers !== undefined) });
    }
    return copies;
  }

  /** Older clusters serve MutatingAdmissionPolicies in a beta or alpha version. */
  async #copyGates(kind: ResourceKind, namespaces: readonly string[]): Promise<Copy> {
    const copy = await this.#copy(kind, { namespaces, names: [] });
    if (copy.coverage.result !== 'absent') return copy;
    const [apiVersion] = await this.#servedVersions(kind);
    return apiVersion === undefined ? copy : this.#copy({ ...kind, apiVersion }, { namespaces, names: [] });
  }

  /** The operator's own kinds are read as they are stored, so that the new version's conversion runs on them. */
  async #versionToRead(kind: NeededKind, crds: readonly V1CustomResourceDefinition[]): Promise<string> {
    const crd = crds.find(({ metadata }) => metadata.name === resourceName(kind));
    const served = crd?.spec.versions
      .filter((version) => version.served)
      .toSorted((a, b) => Number(b.storage) - Number(a.storage))
      .map(({ name }) => `${groupOf(kind.apiVersion)}/${name}`);
    const versions = served ?? (await this.#servedVersions(kind));
    const prefersStored = kind.ownCrd && crd !== undefined;
    return !prefersStored && versions.includes(kind.apiVersion) ? kind.apiVersion : (versions[0] ?? kind.apiVersion);
  }

  async #servedVersions(kind: ResourceKind): Promise<readonly string[]> {
    try {
      return await this.#client.servedVersions(kind, this.#options);
    } catch (error) {
      throw this.#failure(kind, error);
    }
  }

  async #copy(kind: ResourceKind, { namespaces, names }: Scope): Promise<Copy> {
    const objects: KubeObject[] = [];
    let result: Coverage['result'] = 'copied';
    for (const namespace of namespaces.length === 0 ? [undefined] : namespaces) {
      for (const name of names.length === 0 ? [undefined] : names) {
        try {
          for (const object of await this.#read(kind, namespace, name)) objects.push(object);
        } catch (error) {
          if (isStatusError(error, 403)) result = 'forbidden';
          else if (isStatusError(error, 404) || isStatusError(error, 405)) result = 'absent';
          else throw this.#failure(kind, error);
        }
      }
    }
    this.#assertNesting(kind, objects);
    return { objects, coverage: { kind: groupKind(kind), namespaces, names, result } };
  }

  #assertNesting({ kind }: ResourceKind, objects: readonly KubeObject[]): void {
    const { metadata } = objects.find((object) => nestsDeeperThan(maxNesting, object)) ?? {};
    if (metadata === undefined) return;
    const place = `${kind} ${[metadata.namespace, metadata.name].filter(Boolean).join('/')} in ${this.#options.source}`;
    const fix = 'flatten or delete it, or use --from with a file that lacks it';
    throw new RuntimeError('PLAN_FAILED', `${place} is nested beyond the limit of ${maxNesting} levels; ${fix}`);
  }

  async #read(kind: ResourceKind, namespace: string | undefined, name: string | undefined): Promise<KubeObject[]> {
    const { signal, onPage } = this.#options;
    const scope = namespace === undefined ? {} : { namespace };
    if (name !== undefined && (namespace !== undefined || !kind.namespaced)) {
      const found = await this.#client.get(kind, { ...scope, name }, { signal });
      return found === undefined ? [] : [found];
    }
    const selector = name === undefined ? {} : { fieldSelector: `metadata.name=${name}` };
    const objects: KubeObject[] = [];
    let next = {};
    for (;;) {
      const page = await this.#client.listPage(kind, { ...scope, ...selector, ...next, limit: pageSize, signal });
      objects.push(...page.items);
      onPage?.(kind.kind, objects.length);
      if (page.continue === undefined || page.continue === '') return objects;
      next = { continue: page.continue };
    }
  }

  #failure(kind: ResourceKind, cause: unknown): unknown {
    const { source, signal } = this.#options;
    if (signal.aborted) return signal.reason;
    const reason = isStatusError(cause, 401) ? 'it rejects the credentials' : (cause as Error).message;
    const fix = isStatusError(cause, 410) ? 'try again' : 'check the kubeconfig and context, or use --from';
    return new RuntimeError('PLAN_FAILED', `cannot read ${resourceName(kind)} from ${source}: ${reason}; ${fix}`, {
      cause,
    });
  }
}

/** In the storage version if that is served, so that reading needs no conversion webhook. */
function kindOfCrd({ spec: { group, names, scope, versions } }: V1CustomResourceDefinition): ResourceKind {
  const version = versions.find(({ served, storage }) => served && storage) ?? versions.find(({ served }) => served);
  const { kind, plural } = names;
  return { apiVersion: `${group}/${version?.name}`, kind, plural, namespaced: scope === 'Namespaced' };
}
