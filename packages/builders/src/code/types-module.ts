/** Types and tokens for the kinds that CRDs define, which `k8sop-manifests types` prints. */
import { asRead, checkDefinition } from '../check/definition.ts';
import { checkScope } from '../crd/check/check-crd.ts';
import type { CrdVersion, CustomResourceDefinition } from '../crd/custom-resource-definition.ts';
import type { StructuralSchema } from '../crd/schema/structural-schema.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { typeOfKind } from '../schema/definitions.ts';
import { DocumentError } from './document-error.ts';
import { capital, freeIdentifier } from './identifier.ts';
import { printCode, printKey } from './print-code.ts';

/** TypeScript with an interface and a token for each served version; objects that are not CRDs are skipped. */
export function typesModule(objects: readonly KubeObject[], packageName: string): string {
  const written = objects.filter(isDefinition);
  if (written.length === 0) {
    throw new DocumentError('the input contains no CustomResourceDefinition of apiextensions.k8s.io/v1');
  }
  const definitions = written.map(readComplete);
  const taken = new Set(['KindToken', 'KubeObject', 'kindToken', 'Record']);
  const kinds = definitions.flatMap((definition) => {
    const served = definition.spec.versions.filter((version) => version.served);
    const main = served.find(({ storage }) => storage) ?? served[0];
    return served.map((version) => printKind(definition, version, version === main, taken));
  });
  return [`import { type KindToken, type KubeObject, kindToken } from '${packageName}/kinds';\n`, ...kinds].join('');
}

function isDefinition(object: KubeObject): object is CustomResourceDefinition {
  return object.kind === 'CustomResourceDefinition' && object.apiVersion === 'apiextensions.k8s.io/v1';
}

/** The CRD without its null fields. Rejects a partial one, such as a kustomize patch. */
function readComplete(written: CustomResourceDefinition): CustomResourceDefinition {
  const subject = `CustomResourceDefinition "${written.metadata.name}"`;
  const type = typeOfKind(written.apiVersion, written.kind);
  checkDefinition(written, type, { nulls: true, complete: true }, (_, path, message) => {
    throw new DocumentError(`${subject} ${path}: ${message}`);
  });
  const crd = asRead(written, type);
  checkScope(crd, (_, path, message) => {
    throw new DocumentError(`${subject} ${path}: ${message}`);
  });
  const bare = crd.spec.versions.find(({ schema }: Partial<CrdVersion>) => schema?.openAPIV3Schema === undefined);
  if (bare !== undefined) throw new DocumentError(`${subject} has no schema for ${bare.name}`);
  return crd;
}

function printKind(
  { spec }: CustomResourceDefinition,
  version: CrdVersion,
  isMain: boolean,
  taken: Set<string>,
): string {
  const { group, names, scope } = spec;
  const apiVersion = `${group}/${version.name}`;
  const plain = isMain ? names.kind : `${names.kind}${capital(version.name)}`;
  const name = freeIdentifier([plain, `${plain}${group.split('.').map(capital).join('')}`], taken);
  const schema = version.schema.openAPIV3Schema;
  const { apiVersion: _apiVersion, kind: _kind, metadata: _metadata, ...properties } = schema.properties ?? {};
  const fields = printFields({ ...schema, properties }, 2);
  const token = [apiVersion, names.kind, names.plural, scope === 'Namespaced']
    .map((value) => printCode(value))
    .join(', ');
  return [
    `\n${printComment(schema.description ?? `A ${names.kind} of ${group}.`, 0)}`,
    `export interface ${name} extends KubeObject {\n`,
    `  readonly apiVersion: ${printCode(apiVersion)};\n  readonly kind: ${printCode(names.kind)};\n`,
    `${fields}}\n`,
    `export const ${name}: KindToken<${name}> = kindToken(${token});\n`,
  ].join('');
}

function printFields({ properties = {}, required = [] }: StructuralSchema, indent: number): string {
  const pad = ' '.repeat(indent);
  return Object.entries(properties)
    .map(([key, field]) => {
      const comment = field.description === undefined ? '' : printComment(field.description, indent);
      const mark = required.includes(key) && field.default === undefined ? '' : '?';
      return `${comment}${pad}${printKey(key)}${mark}: ${printType(field, indent)};\n`;
    })
    .join('');
}

function printType(schema: StructuralSchema, indent: number): string {
  const type = typeOf(schema, indent);
  return schema.nullable === true && type !== 'unknown' ? `${type} | null` : type;
}

function typeOf(schema: StructuralSchema, indent: number): string {
  if (schema['x-kubernetes-int-or-string'] === true) return 'number | string';
  if (schema['x-kubernetes-embedded-resource'] === true) return embeddedType(schema, indent);
  const values = schema.enum ?? schema.allOf?.find((part) => part.enum !== undefined)?.enum;
  if (values !== undefined && values.length > 0) {
    const present = values.filter((value) => value !== null);
    return present.length === 0 ? 'null' : present.map((value) => printCode(value as string)).join(' | ');
  }
  switch (schema.type) {
    case 'integer':
    case 'number':
      return 'number';
    case 'string':
    case 'boolean':
      return schema.type;
    case 'array': {
      const item = schema.items === undefined ? 'unknown' : printType(schema.items, indent);
      return /^[\w.]+$/.test(item) || /^\{[^]*\}$/.test(item) ? `${item}[]` : `(${item})[]`;
    }
    case 'object':
      return objectType(schema, indent);
    case undefined:
    default:
      return 'unknown';
  }
}

function objectType(schema: StructuralSchema, indent: number): string {
  const { properties = {}, additionalProperties } = schema;
  if (Object.keys(properties).length === 0) {
    return `Record<string, ${additionalProperties === undefined ? 'unknown' : printType(additionalProperties, indent)}>`;
  }
  return braced('', schema, indent);
}

/** An object of any kind, which needs no metadata, with the fields that the schema adds. */
function embeddedType(schema: StructuralSchema, indent: number): string {
  const { apiVersion: _apiVersion, kind: _kind, metadata: _metadata, ...properties } = schema.properties ?? {};
  const pad = ' '.repeat(indent + 2);
  const identity = `${pad}apiVersion: string;\n${pad}kind: string;\n${pad}metadata?: KubeObject['metadata'];\n`;
  return braced(identity, { ...schema, properties }, indent);
}

function braced(before: string, schema: StructuralSchema, indent: number): string {
  const isOpen = schema['x-kubernetes-preserve-unknown-fields'] === true;
  const pad = ' '.repeat(indent);
  const rest = isOpen ? `${pad}  [key: string]: unknown;\n` : '';
  return `{\n${before}${printFields(schema, indent + 2)}${rest}${pad}}`;
}

/** The first paragraph; a description cannot close the comment early. */
function printComment(description: string, indent: number): string {
  const text = (description.split(/\n\s*\n/, 1)[0] ?? '').replace(/\s+/g, ' ').trim().replaceAll('*/', '*\\/');
  const pad = ' '.repeat(indent);
  if (text === '') return '';
  if (indent + text.length + 7 <= 120) return `${pad}/** ${text} */\n`;
  const lines = text.match(new RegExp(`\\S.{0,${Math.max(116 - indent, 40)}}(?=\\s|$)|\\S+`, 'g')) ?? [];
  return `${pad}/**\n${lines.map((line) => `${pad} * ${line}\n`).join('')}${pad} */\n`;
}
