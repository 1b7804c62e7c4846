/** The allow-list of a plan. A creation or change that it lacks is `unknown`. docs/reference/plan.md shows the same table. */
import { RuntimeError } from '@k8sop/runtime';
import { groupKind } from '../identity.ts';
import type { FieldChange, PlanSubject } from '../plan.ts';
import { type DraftFinding, summaryOf, uncertain } from './draft-finding.ts';

type When = (field: FieldChange) => boolean;

const always: When = () => true;
const added: When = ({ before }) => before === undefined;
const set: When = ({ after }) => after !== undefined;
const larger: When = ({ before, after }) => Number(after) > Number(before ?? 0);

/** Creating one of these affects no object that exists. */
const creatable = [
  /^(ConfigMap|Secret|Service|ServiceAccount|PersistentVolumeClaim|Pod|Namespace)$/,
  /^((Deployment|StatefulSet|DaemonSet)\.apps|(Cron)?Job\.batch)$/,
  /^(Role(Binding)?\.rbac\.authorization|Lease\.coordination)\.k8s\.io$/,
];

const recommendedLabel =
  /^metadata\.labels\["app\.kubernetes\.io\/(name|instance|version|component|part-of|managed-by)"]$/;
const workload = /^(Deployment|StatefulSet|DaemonSet)\.apps$/;
const crd = /^CustomResourceDefinition\.apiextensions\.k8s\.io$/;
/** Stored objects cannot show the effect of these: they judge edits, decide how applies merge, or are filled in on each read. */
const uncheckedKeyword = /x-kubernetes-(validations|list-|map-type)|(?<!properties)\.default\b/;

const table: readonly (readonly [kind: RegExp, path: RegExp, when: When])[] = [
  [/^(?!(Pod|Namespace|Node)$)/, recommendedLabel, set], // selectors match the labels of these three
  [/./, /^metadata\.ownerReferences\[[^\]]*]\.apiVersion$/, set],
  [/./, /^metadata\.annotations\["(k8sop\.dev\/conversion"|children\.k8sop\.dev\/)/, always],
  [/^ConfigMap$/, /^(data|binaryData)\b/, set],
  [/^Secret$/, /^data\b/, added],
  [/^Service$/, /^spec\.ports\[[^\]]*](\.name)?$/, added],
  [/^PersistentVolumeClaim$/, /^spec\.resources\.requests\.storage$/, set], // see the StorageClass in admission-gates.ts
  [workload, /^spec\.replicas$/, larger],
  [workload, /^spec\.(revisionHistoryLimit|progressDeadlineSeconds|minReadySeconds)$/, larger],
  [/^CronJob\.batch$/, /^spec\.(successful|failed)JobsHistoryLimit$/, larger],
  [/^HorizontalPodAutoscaler\.autoscaling$/, /^spec\.(min|max)Replicas$/, larger],
  // crd-findings.ts checks each stored object against these.
  [crd, /^spec\.versions\[\w+]\.schema\./, ({ path }) => !uncheckedKeyword.test(path)],
  [crd, /^spec\.versions\[\w+]\.schema\..*\.default$/, added],
  [crd, /^spec\.versions\[\w+]$/, ({ before }) => Object(before).served !== true],
  [crd, /^spec\.versions\[\w+]\.served$/, ({ after }) => after === true],
  [
    crd,
    /^spec\.versions\[\w+]\.(storage|deprecat|additionalPrinterColumns)|^spec\.(conversion|versions \(order)/,
    always,
  ],
  [crd, /^spec\.versions\[\w+]\.(subresources|selectableFields)|^spec\.names\.(shortNames|categories)$/, added],
];

export interface HarmlessOptions {
  /** The project's additions: `KEY` of a label or annotation, `KIND:FIELD` or `KIND:create`. `*` matches any characters. */
  readonly entries: readonly string[];
  /** The operator's own. */
  readonly finalizers: readonly string[];
  /** The custom resources that the operator reconciles, such as `Shop.example.com`. */
  readonly ownKinds: readonly string[];
}

/** Validates the entries that a user adds to a plan's allow-list. Only for k8sop's own packages. @throws RuntimeError `OPTION_INVALID` */
export function assertHarmlessEntries(entries: readonly string[], option: string): void {
  const invalid = entries.find((entry) => !/^([\w.*/-]+|[A-Z]\w*:\S+)$/.test(entry));
  if (invalid === undefined) return;
  const forms = 'a label or annotation key such as example.com/*, KIND:FIELD such as Service:spec.type, or KIND:create';
  throw new RuntimeError('OPTION_INVALID', `${option}: ${JSON.stringify(invalid)} must be ${forms}`);
}

export class Harmless {
  readonly #options: HarmlessOptions;
  readonly #entries: readonly RegExp[];

  constructor(options: HarmlessOptions) {
    this.#options = options;
    this.#entries = options.entries.map((entry) => {
      const pattern = entry.replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', entry.includes(':') ? '.*' : '[^:]*');
      return new RegExp(entry.includes(':') ? `^${pattern}($|[.[])` : `^${pattern}$`);
    });
  }

  /** Moves a `creates`, `changes` or `status` finding to `unknown`, unless all of it is listed. */
  judge(draft: DraftFinding): DraftFinding {
    const { action, subject, fields } = draft;
    if (subject === undefined) return draft;
    if (action === 'creates') {
      const kind = groupKind(subject);
      const isListed = creatable.some((kinds) => kinds.test(kind)) || this.#options.ownKinds.includes(kind);
      if (isListed || this.hasEntry(`${subject.kind}:create`)) return draft;
      return uncertain(draft, 'a new object of this kind can affect others');
    }
    if (action !== 'changes' && action !== 'status') return draft;
    const { unlisted = [], listed = [] } = Object.groupBy(fields, (field) =>
      this.#lists(subject, field) ? 'listed' : 'unlisted',
    );
    if (unlisted.length === 0) return draft;
    return {
      ...draft,
      action: 'unknown',
      summary: (text) => `not known to be harmless: ${summaryOf(draft, text)}`,
      fields: [...unlisted, ...listed],
      describedFields: unlisted.length,
    };
  }

  #lists(subject: PlanSubject, field: FieldChange): boolean {
    const { finalizers, ownKinds } = this.#options;
    const [kind, { path }] = [groupKind(subject), field];
    const [, map, plain, quoted] = /^metadata\.(\w+)(?:\.(.*)|\["?(.*?)"?])$/.exec(path) ?? [];
    const key = plain ?? quoted ?? '';
    return (
      table.some(([kinds, paths, when]) => paths.test(path) && kinds.test(kind) && when(field)) ||
      (/^status\b/.test(path) && ownKinds.includes(kind)) ||
      // A controller with a selector keeps it in an annotation named like its finalizer.
      ((map === 'finalizers' || map === 'annotations') && finalizers.includes(key)) ||
      ((map === 'labels' || map === 'annotations') && this.hasEntry(key)) ||
      this.hasEntry(`${subject.kind}:${path}`)
    );
  }

  /** Whether the project has listed `name`. */
  hasEntry(name: string): boolean {
    return this.#entries.some((entry) => entry.test(name));
  }
}
