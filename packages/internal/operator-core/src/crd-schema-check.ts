/**
 * Whether the installed CRDs have the fields that the operator's schemas have. An operator that is newer than its CRDs
 * would otherwise see its new fields vanish silently: the API server prunes unknown fields.
 */
import type { StructuralSchema } from '@k8sop/builders/crd';
import type { AnyKind, Clock, HealthCheck, KubeClient, KubeObject, Logger, SharedInformers } from '@k8sop/runtime';
import { controllerName, type ControllerSpec } from '@k8sop/runtime/internal';

/** An outdated CRD is checked again this often, until it has been updated. */
const repeatMs = 30_000;

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
}

interface Crd extends KubeObject {
  readonly spec: {
    readonly versions: readonly { readonly name: string; readonly schema?: { openAPIV3Schema?: StructuralSchema } }[];
  };
}

/** A kind with its own CRD, as `customResource()` creates it. */
type KindWithCrd = AnyKind & { crd(): { toJSON(): unknown } };

interface CrdSchemaCheckPorts {
  readonly client: KubeClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly informers: SharedInformers;
}

export class CrdSchemaCheck {
  readonly #ports: CrdSchemaCheckPorts;
  readonly #kinds: readonly KindWithCrd[];
  /** Missing fields by resource. */
  readonly #missing = new Map<string, readonly string[]>();

  constructor(specs: readonly ControllerSpec[], ports: CrdSchemaCheckPorts) {
    this.#ports = ports;
    const kinds = specs.flatMap((spec) => [spec, ...spec.owns, ...spec.watches].map(({ kind }) => kind));
    this.#kinds = [...new Set(kinds)].filter(hasCrd);
  }

  /** For readiness: one check that names every missing field. */
  get check(): HealthCheck {
    const describe = ([resource, fields]: readonly [string, readonly string[]]): string =>
      `the installed CRD ${resource} lacks ${fields.join(', ')}; apply the CRD of this operator version`;
    return {
      name: 'definitions',
      check: () =>
        this.#missing.size === 0 ? { ok: true } : { ok: false, detail: [...this.#missing].map(describe).join('; ') },
    };
  }

  /** Checks each CRD, and keeps checking those that lack fields. Never rejects. */
  start(signal: AbortSignal): void {
    for (const kind of this.#kinds) void this.#look(kind, signal);
  }

  async #look(kind: KindWithCrd, signal: AbortSignal): Promise<void> {
    const { client, clock, logger, informers } = this.#ports;
    const name = controllerName(kind);
    try {
      const installed = (await client.schemaOf(kind, { signal })) as Schema | undefined;
      const missing = missingFields(declaredSchemaOf(kind), installed);
      if (missing.length === 0) {
        // Objects that were cached earlier lack the defaults of the new fields.
        if (this.#missing.has(name)) for (const informer of informers.all(kind)) await informer.reread({ signal });
        this.#missing.delete(name);
        return;
      }
      if (!this.#missing.has(name)) {
        const fields = { resource: name, missing };
        logger.error(
          'the installed CRD lacks fields, which the API server drops; apply the CRD of this operator version',
          fields,
        );
      }
      this.#missing.set(name, missing);
    } catch (error) {
      // The CRD is not installed, which the watch logs, or the API server publishes no schemas.
      logger.debug('cannot compare the installed CRD', { resource: name, err: error });
      if (signal.aborted || !this.#missing.has(name)) return;
    }
    const stop = (): void => timer.cancel();
    const timer = clock.setTimer(repeatMs, () => {
      signal.removeEventListener('abort', stop);
      void this.#look(kind, signal);
    });
    signal.addEventListener('abort', stop, { once: true });
  }
}

function hasCrd(kind: AnyKind): kind is KindWithCrd {
  return typeof (kind as Partial<KindWithCrd>).crd === 'function';
}

/** `crd()` copies the whole CRD, which may have hundreds of kilobytes. */
const crds = new WeakMap<AnyKind, Crd>();

/** The schema of a kind that carries its CRD; undefined for any other. */
export function declaredSchemaOf(kind: AnyKind): StructuralSchema | undefined {
  if (!hasCrd(kind)) return undefined;
  const crd = crds.get(kind) ?? (kind.crd().toJSON() as Crd);
  crds.set(kind, crd);
  return crd.spec.versions.find(({ name }) => kind.apiVersion.endsWith(`/${name}`))?.schema?.openAPIV3Schema;
}

/** Paths of fields that `declared` has and `installed` would prune. Empty where no schema is known. */
export function missingFields(
  declared: Schema | undefined,
  installed: Schema | undefined,
  path = '',
): readonly string[] {
  if (declared === undefined || installed === undefined || installed['x-kubernetes-preserve-unknown-fields'] === true)
    return [];
  const items = missingFields(declared.items, installed.items, `${path}[]`);
  const below = Object.entries(declared.properties ?? {}).flatMap(([name, schema]) => {
    const field = path === '' ? name : `${path}.${name}`;
    const known = installed.properties?.[name];
    if (known !== undefined) return missingFields(schema, known, field);
    return installed.additionalProperties === undefined ? [field] : [];
  });
  return [...items, ...below];
}
