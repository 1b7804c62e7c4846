/** The schema information that a strategic merge needs. The schema nodes of `@k8sop/apiserver` implement this interface too. */
import { definitionOf, type FieldDefinition } from '../schema/definitions.ts';

/** Any value that JSON can hold. */
export type JsonValue = null | boolean | number | string | JsonValue[] | { [key: string]: JsonValue };

/** One node of a schema, as a strategic merge sees it. */
export interface MergeNode {
  /** For an object: the schemas of its declared fields. */
  readonly properties: { get(name: string): MergeNode | undefined } | undefined;
  /** For a map: the schema of its values. */
  readonly additionalProperties: MergeNode | undefined;
  readonly items: MergeNode | undefined;
  /** `atomic` lists are replaced, `set` lists hold unique scalars, `map` lists merge by the keys of their items. */
  readonly listType: 'atomic' | 'set' | 'map';
  readonly listMapKeys: readonly string[];
  /** The list's `patchMergeKey`, if a strategic merge patch uses another key than server-side apply. */
  readonly patchMergeKey: string | undefined;
  readonly patchStrategy: 'merge' | 'replace' | 'retainKeys' | undefined;
  /** The default of an absent value. */
  readonly default: JsonValue | undefined;
  /** Whether an object can store this key, which starts with `$`. @default no such key */
  readonly canStore?: (name: string) => boolean;
}

/** The node of a type in the grammar of `definitions.ts`, such as `@core.PodSpec`; `a` stands for a custom resource. */
export function mergeNode(type: string, field?: FieldDefinition): MergeNode {
  return {
    properties: type === 'a' ? customMembers : type.startsWith('@') ? membersOf(type) : undefined,
    additionalProperties: type.startsWith('{') ? mergeNode(type.slice(1)) : undefined,
    items: type.startsWith('[') ? mergeNode(type.slice(1)) : undefined,
    listType: field?.isSet ? 'set' : (field?.keys ?? []).length > 0 ? 'map' : 'atomic',
    listMapKeys: field?.keys ?? [],
    patchMergeKey: undefined,
    patchStrategy: undefined,
    default: field?.default,
  };
}

function membersOf(type: string): MergeNode['properties'] {
  return {
    get: (name) => {
      const field = definitionOf(type)?.fields.get(name);
      return field && mergeNode(field.type, field);
    },
  };
}

/** Custom resources often embed parts of a pod spec. A list therefore merges by the same keys as the pod's list of that name. */
const customMembers: NonNullable<MergeNode['properties']> = {
  get: (name) => {
    if (name === 'metadata') return mergeNode('@meta.ObjectMeta');
    const field = ['@core.PodSpec', '@core.Container', '@core.PodStatus']
      .map((type) => definitionOf(type)?.fields.get(name))
      .find((each) => each?.keys.length);
    return field !== undefined && name !== 'ports' ? mergeNode(field.type, field) : mergeNode('a');
  },
};
