/**
 * Compiles one line of the generated bundle into a `SchemaNode`, on first use. The grammar is described beside the
 * text: `packages/builders/src/schema/definitions.ts`.
 *
 * Not here: which definitions exist and how they're found; see `bundle.ts`.
 */
import type { JsonValue, SchemaNode } from './schema-node.ts';

export type FindDefinition = (name: string) => DefinitionText | undefined;

export interface DefinitionText {
  readonly name: string;
  readonly atomic: boolean;
  readonly fields: string;
}

/** The defaults of a node; the compiled nodes of fields override a few of them. */
export const plainNode: SchemaNode = Object.freeze({
  type: 'any',
  nullable: true,
  format: undefined,
  intOrString: false,
  default: undefined,
  properties: undefined,
  required: Object.freeze([]) as readonly string[],
  additionalProperties: undefined,
  mapType: 'granular',
  preserveUnknownFields: false,
  embeddedResource: false,
  items: undefined,
  listType: 'atomic',
  listMapKeys: Object.freeze([]) as readonly string[],
  patchMergeKey: undefined,
  patchStrategy: undefined,
  emission: undefined,
  typeName: undefined,
  constraints: undefined,
});

const scalars: Readonly<Record<string, Partial<SchemaNode>>> = {
  s: { type: 'string' },
  i: { type: 'integer', format: 'int32' },
  l: { type: 'integer', format: 'int64' },
  d: { type: 'number', format: 'double' },
  b: { type: 'boolean' },
  t: { type: 'string', format: 'date-time' },
  u: { type: 'string', format: 'date-time-micro' },
  y: { type: 'string', format: 'byte' },
  q: { type: 'string', format: 'quantity' },
  x: { type: 'any', format: 'int-or-string', intOrString: true },
  a: { type: 'any', preserveUnknownFields: true },
  r: { type: 'any', preserveUnknownFields: true, embeddedResource: true },
};

/** Compiles the whole object type `name`; its fields follow on first access to `properties`. */
export function compileDefinition(name: string, find: FindDefinition): SchemaNode | undefined {
  const text = find(name);
  return text === undefined ? undefined : objectNode(text, find, undefined);
}

interface Members {
  readonly properties: ReadonlyMap<string, SchemaNode>;
  readonly required: readonly string[];
}

/** One type compiles once, however many fields have it. */
const compiledMembers = new WeakMap<DefinitionText, Members>();

function membersOf(text: DefinitionText, find: FindDefinition): Members {
  let members = compiledMembers.get(text);
  if (members === undefined) compiledMembers.set(text, (members = compileMembers(text.fields, find)));
  return members;
}

function compileMembers(fields: string, find: FindDefinition): Members {
  const properties = new Map<string, SchemaNode>();
  const required: string[] = [];
  for (const field of fields === '' ? [] : fields.split(';')) {
    const colon = field.indexOf(':');
    const isRequired = field[colon - 1] === '!';
    const name = field.slice(0, isRequired ? colon - 1 : colon);
    if (isRequired) required.push(name);
    properties.set(name, fieldNode(field.slice(colon + 1), find));
  }
  return { properties, required };
}

function fieldNode(text: string, find: FindDefinition): SchemaNode {
  const [type = 'a', ...options] = text.split('|');
  const overrides = Object.assign({}, ...options.map(readOption)) as Partial<SchemaNode>;
  return typeNode(type, find, overrides);
}

function typeNode(code: string, find: FindDefinition, overrides: Partial<SchemaNode> | undefined): SchemaNode {
  if (code.startsWith('[')) {
    return { ...plainNode, type: 'array', items: typeNode(code.slice(1), find, undefined), ...overrides };
  }
  if (code.startsWith('{')) {
    return {
      ...plainNode,
      type: 'object',
      additionalProperties: typeNode(code.slice(1), find, undefined),
      ...overrides,
    };
  }
  if (code.startsWith('@')) {
    const text = find(code.slice(1));
    if (text !== undefined) return objectNode(text, find, overrides);
  }
  return { ...plainNode, ...scalars[code], ...overrides };
}

function objectNode(
  text: DefinitionText,
  find: FindDefinition,
  overrides: Partial<SchemaNode> | undefined,
): SchemaNode {
  const node: SchemaNode = {
    ...plainNode,
    type: 'object',
    typeName: text.name,
    mapType: text.atomic ? 'atomic' : 'granular',
    ...overrides,
  };
  return Object.defineProperties(node, {
    properties: { enumerable: true, get: () => membersOf(text, find).properties },
    required: { enumerable: true, get: () => membersOf(text, find).required },
  });
}

function readOption(option: string): Partial<SchemaNode> {
  const argument = option.slice(1);
  switch (option.charAt(0)) {
    case 'k':
      return { listType: 'map', listMapKeys: argument.split(',') };
    case 's':
      return { listType: 'set' };
    case 'a':
      return { mapType: 'atomic' };
    case 'g':
      return { mapType: 'granular' };
    case 'm':
      return { patchMergeKey: argument, patchStrategy: 'merge' };
    case 'R':
      return { patchStrategy: 'replace' };
    case 'K':
      return { patchStrategy: 'retainKeys' };
    case 'd':
      return { default: JSON.parse(argument) as JsonValue };
    case 'z':
      return { emission: 'omit-zero' };
    case 'w':
      return { emission: 'write-zero' };
    case 'n':
      return { emission: 'write-null' };
    default:
      return {};
  }
}
