/**
 * The API server decodes `items` and `additionalProperties` of a CRD without strict validation, so it drops a renamed key of
 * `@kubernetes/client-node` there in silence. The client has to find that key itself.
 */
import { isRenamedKey, spellingAdvice } from '@k8sop/builders/internal';
import { RuntimeError } from '../errors.ts';

type Path = readonly string[];

interface Operation {
  readonly op: string;
  readonly path: string;
  readonly value?: unknown;
}

const unvalidated = ['items', 'additionalProperties'];
/** The keywords that hold schemas by a name or an index. */
const collections = ['properties', 'allOf', 'anyOf', 'oneOf'];
/** The length of `spec.versions[0].schema.openAPIV3Schema`. */
const schemaDepth = 5;

/** `body` is a CRD, or a patch of one. @throws RuntimeError `OPTION_INVALID` */
export function assertNoRenamedSchemaKey(body: string): void {
  const path = writtenPaths(JSON.parse(body)).find(isDropped);
  if (path === undefined) return;
  const advice = spellingAdvice(path.at(-1) ?? ''); // dumpYaml converts nothing there
  throw new RuntimeError(
    'OPTION_INVALID',
    `CustomResourceDefinition: the API server would drop ${path.join('.')}; ${advice}`,
  );
}

function writtenPaths(body: unknown): readonly Path[] {
  if (!Array.isArray(body)) return pathsIn(body, []);
  return (body as readonly Operation[])
    .filter(({ op }) => op !== 'test' && op !== 'remove')
    .flatMap(({ path, value }) => pathsIn(value, path.split('/').slice(1)));
}

function pathsIn(value: unknown, path: Path): readonly Path[] {
  if (typeof value !== 'object' || value === null) return [path];
  return [path, ...Object.entries(value).flatMap(([key, member]) => pathsIn(member, [...path, key]))];
}

function isDropped(path: Path): boolean {
  if (path[schemaDepth - 1] !== 'openAPIV3Schema' || !isRenamedKey(path.at(-1) ?? '')) return false;
  return isUnvalidatedSchema(path.slice(schemaDepth, -1), false);
}

/** False also if the path leads to no schema: the map `properties` and a default may have any key. */
function isUnvalidatedSchema([keyword, ...rest]: Path, isBelowUnvalidated: boolean): boolean {
  if (keyword === undefined) return isBelowUnvalidated;
  if (unvalidated.includes(keyword)) return isUnvalidatedSchema(rest, true);
  if (keyword === 'not') return isUnvalidatedSchema(rest, isBelowUnvalidated);
  return collections.includes(keyword) && rest.length > 0 && isUnvalidatedSchema(rest.slice(1), isBelowUnvalidated);
}
