/**
 * The structural rules of `apiextensions.k8s.io/v1`: finds the schemas that the API server would reject.
 *
 * @see https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#specifying-a-structural-schema
 */
import { sameJson } from '../../syntax/same-json.ts';
import { checkDefault } from './check-default.ts';
import { checkLists } from './check-lists.ts';
import { checkRules } from './check-rules.ts';
import type { ReportCrd } from '../crd-problem.ts';
import { goPattern } from '../schema/go-pattern.ts';
import type { StructuralSchema, ValueValidation } from '../schema/structural-schema.ts';

const structuralTypes = new Set(['object', 'array', 'string', 'integer', 'number', 'boolean']);

const schemaKeys = new Set(
  (
    'type format title description nullable default example externalDocs enum pattern minimum maximum exclusiveMinimum ' +
    'exclusiveMaximum multipleOf minLength maxLength minItems maxItems minProperties maxProperties required properties ' +
    'additionalProperties items allOf anyOf oneOf not x-kubernetes-int-or-string x-kubernetes-preserve-unknown-fields ' +
    'x-kubernetes-embedded-resource x-kubernetes-list-type x-kubernetes-list-map-keys x-kubernetes-map-type ' +
    'x-kubernetes-validations'
  ).split(' '),
);

const validationKeys = new Set(
  (
    'format enum pattern minimum maximum exclusiveMinimum exclusiveMaximum multipleOf minLength maxLength minItems ' +
    'maxItems minProperties maxProperties required properties items allOf anyOf oneOf not'
  ).split(' '),
);

/** Checks one `openAPIV3Schema`. */
export function checkStructural(schema: StructuralSchema, path: string, report: ReportCrd): void {
  checkRoot(schema, path, report);
  checkNode(schema, path, { report, inMetadata: false, oldSelfAllowed: true });
}

interface NodeContext {
  readonly report: ReportCrd;
  /** Inside the root's `metadata`, where defaults are forbidden. */
  readonly inMetadata: boolean;
  /** Outside of lists whose items have no identity. */
  readonly oldSelfAllowed: boolean;
}

function checkRoot(schema: StructuralSchema, path: string, report: ReportCrd): void {
  if (schema.type !== 'object') report('CRD_ROOT', path, `type ${String(schema.type)} must be object`);
  if (schema.nullable === true) report('CRD_ROOT', path, 'the root cannot be nullable; remove nullable');
  if (schema.additionalProperties !== undefined) {
    report('CRD_ROOT', path, 'the root cannot have additionalProperties; use properties');
  }
  checkMetadata(schema, path, report);
}

/** Kubernetes owns metadata: a schema may restrict the two names only. */
function checkMetadata(schema: StructuralSchema, path: string, report: ReportCrd): void {
  const metadata = schema.properties?.['metadata'];
  if (metadata === undefined) return;
  const here = `${path}.properties.metadata`;
  const extra = Object.keys(metadata).filter((key) => !['type', 'properties'].includes(key));
  for (const key of extra) report('CRD_METADATA', here, `${key} cannot restrict metadata; remove it`);
  for (const name of Object.keys(metadata.properties ?? {})) {
    if (name === 'name' || name === 'generateName') continue;
    report('CRD_METADATA', `${here}.properties.${name}`, 'only name and generateName may be restricted; remove it');
  }
}

function checkNode(schema: StructuralSchema, path: string, context: NodeContext): void {
  const { report } = context;
  for (const key of Object.keys(schema)) {
    if (!schemaKeys.has(key)) report('CRD_KEYWORD', path, `${key} is not part of a structural schema; remove it`);
  }
  checkType(schema, path, report);
  checkEmbedded(schema, path, report);
  checkPattern(schema, path, report);
  checkCombinations(schema, schema, path, report);
  checkLists(schema, path, report);
  checkRules(schema, path, context.oldSelfAllowed, report);
  if (schema.default !== undefined && schema.default !== null) checkDefault(schema, path, context.inMetadata, report);
  checkChildren(schema, path, context);
}

function checkChildren(schema: StructuralSchema, path: string, context: NodeContext): void {
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    const inMetadata = context.inMetadata || (isRootPath(path) && name === 'metadata');
    checkNode(property, `${path}.properties.${name}`, { ...context, inMetadata });
  }
  if (typeof schema.additionalProperties === 'object') {
    checkNode(schema.additionalProperties, `${path}.additionalProperties`, context); // in files it may be a boolean
  }
  if (schema.items !== undefined) {
    const oldSelfAllowed = context.oldSelfAllowed && schema['x-kubernetes-list-type'] === 'map';
    checkNode(schema.items, `${path}.items`, { ...context, oldSelfAllowed });
  }
}

function isRootPath(path: string): boolean {
  return path.endsWith('openAPIV3Schema');
}

function checkType(schema: StructuralSchema, path: string, report: ReportCrd): void {
  const { type } = schema;
  const intOrString = schema['x-kubernetes-int-or-string'] === true;
  const preserves: unknown = schema['x-kubernetes-preserve-unknown-fields'];
  if (!intOrString && type === undefined && preserves !== true) {
    report('CRD_TYPE', path, 'type is required; set it, or use Raw() for any value');
  } else if (type !== undefined && !structuralTypes.has(type)) {
    report('CRD_TYPE', path, `type ${JSON.stringify(type)} must be one of ${[...structuralTypes].join(', ')}`);
  }
  const additional: unknown = schema.additionalProperties ?? true;
  if (Object.keys(schema.properties ?? {}).length > 0 && additional !== true) {
    report('CRD_PROPERTIES', path, 'properties and additionalProperties exclude each other; keep one');
  }
  if (type === 'array' && schema.items === undefined) {
    report('CRD_TYPE', path, 'an array needs items; set their schema');
  }
  if (preserves === false) report('CRD_TYPE', path, 'x-kubernetes-preserve-unknown-fields must be true or absent');
  if (preserves === true && intOrString) {
    report('CRD_TYPE', path, 'x-kubernetes-preserve-unknown-fields and x-kubernetes-int-or-string exclude each other');
  }
}

function checkEmbedded(schema: StructuralSchema, path: string, report: ReportCrd): void {
  if (schema['x-kubernetes-embedded-resource'] !== true) return;
  if (schema.type !== 'object') report('CRD_TYPE', path, 'an embedded resource needs type: object');
  if (schema['x-kubernetes-preserve-unknown-fields'] !== true && schema.properties === undefined) {
    report('CRD_STRUCTURE', path, 'an embedded resource needs properties or x-kubernetes-preserve-unknown-fields');
  }
  if (schema.additionalProperties !== undefined) {
    report('CRD_PROPERTIES', path, 'an embedded resource cannot have additionalProperties; use properties');
  }
}

function checkPattern({ pattern }: ValueValidation, path: string, report: ReportCrd): void {
  const parsed = pattern === undefined ? undefined : goPattern(pattern);
  if (parsed?.kind === 'invalid') report('CRD_PATTERN', path, `pattern ${pattern}: ${parsed.problem}`);
}

const intOrStringBranches: readonly ValueValidation[] = [{ type: 'integer' }, { type: 'string' }];

/** Members of combinations restrict values of what `outer` specifies, and nothing else. */
function checkCombinations(schema: ValueValidation, outer: StructuralSchema, path: string, report: ReportCrd): void {
  const intOrString = outer['x-kubernetes-int-or-string'] === true;
  for (const keyword of ['allOf', 'anyOf', 'oneOf'] as const) {
    if (keyword === 'anyOf' && intOrString && sameJson(schema.anyOf, intOrStringBranches)) continue;
    schema[keyword]?.forEach((member, index) => {
      checkValidation(member, outer, `${path}.${keyword}[${index}]`, report);
    });
  }
  if (schema.not !== undefined) checkValidation(schema.not, outer, `${path}.not`, report);
}

function checkValidation(schema: ValueValidation, outer: StructuralSchema, path: string, report: ReportCrd): void {
  for (const key of Object.keys(schema)) {
    if (!validationKeys.has(key)) {
      report('CRD_STRUCTURE', path, `${key} is not allowed inside allOf, anyOf, oneOf or not; move it outside`);
    }
  }
  checkPattern(schema, path, report);
  checkCombinations(schema, outer, path, report);
  const isOfRoot = /openAPIV3Schema\.(allOf|anyOf|oneOf|not)/.test(path); // the API server demands this nowhere else
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    const specified = outer.properties?.[name] ?? outer.additionalProperties;
    const here = `${path}.properties.${name}`;
    if (specified === undefined && isOfRoot)
      report(
        'CRD_STRUCTURE',
        here,
        'is restricted inside allOf, anyOf, oneOf or not, but has no schema outside it; add it there',
      );
    checkValidation(property, specified ?? {}, here, report);
  }
  if (schema.items === undefined) return;
  if (outer.items === undefined && isOfRoot)
    report('CRD_STRUCTURE', `${path}.items`, 'items are not specified outside; add them there');
  checkValidation(schema.items, outer.items ?? {}, `${path}.items`, report);
}
