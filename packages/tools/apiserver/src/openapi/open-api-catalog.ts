/**
 * The OpenAPI documents of everything that is served: the `/openapi/v3` index with content hashes, one document per
 * group-version, and `/openapi/v2`, which is large enough without descriptions. Documents are built on demand.
 */
import { kubernetesMinor } from '@k8sop/builders/internal/schema';
import { createHash } from 'node:crypto';
import { encodeSwagger } from './encode-swagger.ts';
import { openApiDocument, type OpenApiResource } from './open-api-document.ts';
import { hasTypeDocs, typeDocs } from '../schema/type-docs.ts';
import { swaggerDocument } from './swagger-document.ts';

export interface OpenApiSource {
  /** Everything served at this moment. */
  resources(): readonly OpenApiResource[];
  /** Changes whenever `resources()` does. */
  generation(): number;
}

export interface EncodedDocument {
  readonly body: string;
  /** Changes with the content; in the index, and as ETag (without quotes). */
  readonly hash: string;
}

export class OpenApiCatalog {
  readonly #source: OpenApiSource;
  /** By path, `api/v1` or `apis/GROUP/VERSION`. */
  #documents: ReadonlyMap<string, LazyDocument> = new Map();
  #index = '';
  #swagger: string | undefined;
  #swaggerProtobuf: Buffer | undefined;
  #generation: number | undefined;

  constructor(source: OpenApiSource) {
    this.#source = source;
  }

  /** The body of `/openapi/v3`. */
  index(): string {
    this.#refresh();
    return this.#index;
  }

  /** The document at `api/v1` or `apis/GROUP/VERSION`; `undefined` when the group-version isn't served. */
  document(path: string): EncodedDocument | undefined {
    this.#refresh();
    return this.#documents.get(path);
  }

  /** The JSON form of `/openapi/v2`. */
  swagger(): string {
    this.#refresh();
    return (this.#swagger ??= JSON.stringify(swaggerDocument(this.#source.resources(), kubernetesMinor)));
  }

  /** The form of `/openapi/v2` that kubectl reads. */
  swaggerProtobuf(): Buffer {
    this.#refresh();
    return (this.#swaggerProtobuf ??= Buffer.from(
      encodeSwagger(swaggerDocument(this.#source.resources(), kubernetesMinor)),
    ));
  }

  #refresh(): void {
    const generation = this.#source.generation();
    if (generation === this.#generation) return;
    this.#generation = generation;
    this.#swagger = undefined;
    this.#swaggerProtobuf = undefined;
    const groups = [...Map.groupBy(this.#source.resources(), pathOf)].toSorted(([a], [b]) => (a < b ? -1 : 1));
    this.#documents = new Map(
      groups.map(([path, resources]) => {
        const document = new LazyDocument(resources);
        const former = this.#documents.get(path);
        return [path, former?.hash === document.hash ? former : document];
      }),
    );
    this.#index = JSON.stringify({
      paths: Object.fromEntries(
        [...this.#documents].map(([path, { hash }]) => [
          path,
          { serverRelativeURL: `/openapi/v3/${path}?hash=${hash}` },
        ]),
      ),
    });
  }
}

/** Built when it is read: the index needs no more than the hash, and most commands no more than one group. */
class LazyDocument implements EncodedDocument {
  readonly hash: string;
  readonly #resources: readonly OpenApiResource[];
  #body: string | undefined;

  constructor(resources: readonly OpenApiResource[]) {
    const content = JSON.stringify({ resources, kubernetesMinor, described: hasTypeDocs() });
    this.hash = createHash('sha512').update(content).digest('hex').toUpperCase();
    this.#resources = resources;
  }

  get body(): string {
    return (this.#body ??= JSON.stringify(openApiDocument(this.#resources, kubernetesMinor, typeDocs)));
  }
}

function pathOf({ info }: OpenApiResource): string {
  return info.group === '' ? `api/${info.version}` : `apis/${info.group}/${info.version}`;
}
