/** Runs the writes of one history against the API server and the reference, and compares the two after each step. */
import { isDeepStrictEqual } from 'node:util';
import { isObject } from '@k8sop/builders/internal';
import { withoutApplyMarks } from '../../../packages/internal/webhooks/src/conversion/apply-marks.ts';
import type { VersionedObject } from '../../../packages/internal/webhooks/src/conversion/converter.ts';
import type { Answer } from '../../../packages/tools/apiserver/test/harness/api-client.ts';
import { exclusionOf } from './exclusions.ts';
import { Reference } from './reference.ts';
import { type Deployment, defaultRetries, usableVersions, type VersionNumber, versionsOf } from './releases.ts';
import type { SiteCluster } from './site-cluster.ts';
import {
  canExpress,
  childrenOf,
  type Fields,
  fromJson,
  isAtomic,
  isBelow,
  isCollection,
  isInGrpcItem,
  nameOf,
  parentOf,
  toJson,
  where,
} from './site-fields.ts';
import { edited, type Write } from './writes.ts';

export class Violation extends Error {
  readonly invariant: string;

  constructor(invariant: string, detail: string) {
    super(detail);
    this.invariant = invariant;
  }
}

const conflictOnRemainder =
  /with 1 conflict: conflict with "editor" .*: \.metadata\.annotations\.k8sop\.dev\/conversion$/;

export class History {
  readonly #cluster: SiteCluster;
  readonly #name: string;
  readonly #count: (event: string) => void;
  readonly #seen = new Map<VersionNumber, Answer['body']>();
  /** Fields that a rollback removed from every version. If a later release has them again, they have their old value or none. */
  readonly #lapsed = new Set<string>();
  /** The zones that v1 last showed. */
  #zones: readonly string[] = [];
  /** Whether an update has sent back a remainder that a pod of another release may have written. */
  #hasUpdateInRollout = false;
  #deployment!: Deployment;
  #reference: Reference | undefined;

  constructor(cluster: SiteCluster, name: string, count: (event: string) => void) {
    this.#cluster = cluster;
    this.#name = name;
    this.#count = count;
  }

  /** @throws Violation */
  async deployed(deployment: Deployment): Promise<void> {
    this.#deployment = deployment;
    if (this.#reference === undefined) return;
    const { crd, migrates } = deployment;
    const { fields, entries } = this.#reference;
    const exists = (path: string): boolean => versionsOf(crd).some((version) => canExpress(version, crd, path));
    for (const path of fields.keys()) if (!exists(path)) this.#lapsed.add(lapsedName(path));
    const kept = entries.filter(({ version }) => migrates !== true || usableVersions(deployment).includes(version));
    this.#reference = new Reference(crd, where(fields, exists), kept);
    await this.#compare();
  }

  /** @throws Violation */
  async write(write: Write): Promise<void> {
    const { verb, version, part } = write;
    const { crd } = this.#deployment;
    if (!usableVersions(this.#deployment).includes(version) || (this.#reference === undefined && part === 'status'))
      return;
    const before = this.#reference ?? new Reference(crd);
    const fields = edited(verb === 'apply' ? new Map() : before.view(version), write);
    const after = verb === 'apply' ? before.apply(write, fields) : before.update(write, fields);
    const exclusion = exclusionOf({ write, before, after });
    if (exclusion !== undefined) return this.#count(`excluded: ${exclusion}`);

    await this.#cluster.untilCached(version, this.#seen.get(version));
    this.#cluster.validated.delete(this.#name);
    const { status, body } = await this.#send(write, fields, '&force=true');
    if (status >= 400) {
      const isExpected =
        after.isInvalid ||
        ((after.emptyCollections.length > 0 || after.hasEmptiedEntry(before)) && /"null"/.test(body.message ?? ''));
      if (status !== 422 || !isExpected) throw new Violation('a valid write is accepted', `${status} ${body.message}`);
      return this.#count('rejected as with one version');
    }
    this.#count(`${verb} of ${part}`);
    this.#hasUpdateInRollout ||= verb === 'update' && this.#cluster.hasDifferentPods;
    const validated = this.#cluster.validated.get(this.#name);
    const empty = after.emptyCollections;
    this.#reference = new Reference(
      crd,
      where(after.fields, (path) => !empty.includes(path)),
      after.entries,
    );
    if (this.#reference.isInvalid) throw new Violation('an invalid write is rejected', 'a required field is missing');
    this.#seen.set(version, body);
    await this.#compare(write);

    const reconciled = this.#seen.get(crd.own)?.['spec'];
    if (validated !== undefined && this.#isRolledOut && !isDeepStrictEqual(validated, reconciled)) {
      throw new Violation(
        '.validate() sees what is reconciled',
        `it sees ${JSON.stringify(validated)}, the reconcile ${JSON.stringify(reconciled)}`,
      );
    }
    if (verb !== 'apply') return;
    // Kubernetes stores null for the labels or annotations that an apply has emptied, and the next write removes that null.
    const dropsMetadata = ![undefined, write.metadata].includes(before.lastApply(write)?.metadata);
    let again = await this.#send(write, fields, '');
    if (this.#hasUpdateInRollout && conflictOnRemainder.test(again.body.message ?? '')) {
      // The guide states this conflict. Its way out must keep every invariant.
      this.#count('forced after a conflict on the remainder');
      again = await this.#send(write, fields, '&force=true');
    }
    if (again.status === 200 && this.#cluster.hasDifferentPods) {
      // Pods of two releases store the same data in different remainders, and only the new ones add new defaults.
      this.#seen.set(version, again.body);
      return this.#compare(write);
    }
    const [first, second] = [body, again.body].map(({ spec, status: state, metadata }) => [
      spec,
      state,
      dropsMetadata ? metadata?.generation : metadata?.resourceVersion,
    ]);
    if (!isDeepStrictEqual(first, second)) {
      const show = ({ spec, status: state, metadata, message }: Answer['body']): string =>
        message ?? JSON.stringify([spec, state, metadata.annotations, metadata.generation]);
      throw new Violation('an apply is idempotent', `repeating it changes ${show(body)} to ${show(again.body)}`);
    }
    await this.#compareDryRun(write, fields, again.body);
  }

  /** GitOps tools report drift if the dry run of an apply that changes nothing differs from the live object. */
  async #compareDryRun(write: Write, fields: Fields, live: Answer['body']): Promise<void> {
    const { body } = await this.#send(write, fields, '&dryRun=All');
    if (body.message !== undefined) throw new Violation('a dry run equals the live object', body.message);
    // Admission cannot annotate a write to `/status`, so its dry run may show marks.
    const comparable = (object: object): VersionedObject =>
      write.part === 'status' ? withoutApplyMarks(object as VersionedObject) : (object as VersionedObject);
    const [result, compared] = [comparable(body), comparable(live)];
    if (!isDeepStrictEqual(result, compared)) {
      const show = ({ metadata: { managedFields: _entries, ...metadata }, ...rest }: VersionedObject): string =>
        JSON.stringify({ metadata, ...rest });
      throw new Violation('a dry run equals the live object', `it returns ${show(result)}, not ${show(compared)}`);
    }
    this.#count(`dry run of ${write.part}`);
  }

  get #isRolledOut(): boolean {
    return this.#deployment.pods.every((release) => release === this.#deployment.crd);
  }

  #send({ verb, manager, version, part, metadata }: Write, fields: Fields, query: string): Promise<Answer> {
    const { api, group } = this.#cluster;
    const name = this.#name;
    const collection = this.#cluster.path(version);
    const path = `${collection}/${name}${part === 'status' ? '/status' : ''}?fieldManager=${manager}`;
    const content = toJson(fields, version)[part] as object;
    const head = {
      apiVersion: `${group}/v${version}`,
      kind: 'Site',
      metadata: { name, ...(metadata && { [metadata]: { [manager]: 'yes' } }) },
    };
    if (verb === 'apply') return api.send('PATCH', path + query, { ...head, [part]: content }, 'apply');
    const live = this.#seen.get(version);
    if (live === undefined)
      return api.send('POST', `${collection}?fieldManager=${manager}`, { ...head, spec: content });
    const { k8sopConversion } = (live[part] ?? {}) as { k8sopConversion?: string };
    const next = { ...content, k8sopConversion };
    if (verb === 'update') return api.send('PUT', path, { ...live, [part]: next });
    return api.send('PATCH', path, { [part]: mergePatch(live[part], next) });
  }

  async #compare(write?: Write): Promise<void> {
    const versions = usableVersions(this.#deployment);
    await Promise.all(
      versions
        .filter((version) => version !== write?.version)
        .map(async (version) => {
          const { status, body } = await this.#cluster.api.send('GET', `${this.#cluster.path(version)}/${this.#name}`);
          if (status !== 200)
            throw new Violation('every version can be read', `v${version}: ${status} ${body.message}`);
          this.#seen.set(version, body);
        }),
    );
    for (const version of versions) {
      const actual = fromJson(this.#seen.get(version) as object);
      this.#adopt(actual, version, write);
      const { crd } = this.#deployment;
      const expected = (this.#reference as Reference).view(version);
      // A pod cannot set a default that its release lacks.
      const mayLack =
        !this.#isRolledOut &&
        expected.get('spec/retries') === defaultRetries &&
        canExpress(version, crd, 'spec/retries');
      const difference = differenceOf(
        expected,
        mayLack ? new Map([['spec/retries', defaultRetries], ...actual]) : actual,
        version,
      );
      if (difference !== undefined)
        throw new Violation('every version shows the fields of the reference', `in v${version}, ${difference}`);
    }
  }

  /** Copies into the reference what no rule determines: lapsed fields, and the order of a list that was last written as a map. */
  #adopt(actual: Fields, version: VersionNumber, write: Write | undefined): void {
    const { release, fields, entries } = this.#reference as Reference;
    const isLapsed = (path: string): boolean =>
      this.#lapsed.has(lapsedName(path)) && canExpress(version, release, path);
    const returned = where(actual, isLapsed);
    const lists = [...returned.keys()].filter((path) => nameOf(path) === 'grpc').map(parentOf);
    let next = new Map([...fields, ...where(actual, (path) => lists.includes(path)), ...returned]);
    for (const name of this.#lapsed) if (this.#isRolledOut && isLapsed(name)) this.#lapsed.delete(name);
    if (version === 1 && write?.version !== 1 && !this.#hasZones(actual)) {
      next = new Map([...where(actual, (path) => isBelow(path, 'spec/zones') && next.has(path)), ...next]);
    }
    if (version === 1) this.#zones = childrenOf(actual, 'spec/zones');
    this.#reference = new Reference(release, next, entries);
  }

  #hasZones(actual: Fields): boolean {
    return isDeepStrictEqual(childrenOf(actual, 'spec/zones').sort(), this.#zones.toSorted());
  }
}

/** A list item that v1 lacks lapses with all fields that it has in v2. */
function lapsedName(path: string): string {
  return isInGrpcItem(path) && nameOf(path) !== 'mesh' ? 'grpc' : nameOf(path);
}

function differenceOf(expected: Fields, actual: Fields, version: VersionNumber): string | undefined {
  for (const path of new Set([...expected.keys(), ...actual.keys()])) {
    const [wanted, found] = [expected.get(path), actual.get(path)];
    if (wanted !== found && !isCollection(path) && path !== 'status') {
      return `${path} ${found === undefined ? 'is lost' : wanted === undefined ? 'is not removed' : `is ${found}, not ${wanted}`}`;
    }
  }
  const order = (fields: Fields, list: string): string => childrenOf(fields, list).map(nameOf).join();
  const list = [...expected.keys()].find(
    (path) => isAtomic(path, version) && order(expected, path) !== order(actual, path),
  );
  return list && `${list} has the order ${order(actual, list)}, not ${order(expected, list)}`;
}

function mergePatch(before: unknown, after: unknown): unknown {
  if (!isObject(before) || !isObject(after)) return after ?? null;
  const changed = Object.keys({ ...before, ...after }).filter((name) => !isDeepStrictEqual(before[name], after[name]));
  return Object.fromEntries(changed.map((name) => [name, mergePatch(before[name], after[name])]));
}
