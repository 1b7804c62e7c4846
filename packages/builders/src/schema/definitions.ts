/**
 * The types of the Kubernetes API by name (`core.PodSpec`), parsed from the generated text when first asked for.
 *
 * Grammar of a line: `package.Type[~]=field;field…` with `~` for a type that apply replaces whole. A field is
 * `name[!]:type[|option]…` with `!` for required. Types: `s` string, `i` int32, `l` int64, `d` double, `b` boolean,
 * `t` date-time, `u` date-time with microseconds, `y` base64, `q` quantity, `x` int or string, `a` anything, `r` a raw
 * object, `@name` a definition, `[T` list, `{T` map. Options: `kA,B` map keys, `s` set, `a` atomic, `g` granular, `mA`
 * strategic merge key, `R` strategic replace, `K` retainKeys, `dJSON` default, `eA,B` known values, and how absent values
 * are written: `z` zero omitted, `w` zero written, `n` null written.
 *
 * Not here: the schemas of a server, which `@k8sop/apiserver` compiles from the same text.
 */
import { definitionsText } from '../gen/definitions.ts';

/** A field of a definition. */
export interface FieldDefinition {
  /** In the grammar above: `s`, `[@core.Container`, `{q`. */
  readonly type: string;
  readonly required: boolean;
  /** Fields that identify the items of a list; empty for lists that are replaced whole. */
  readonly keys: readonly string[];
  /** True for lists of unique scalars, which merge. */
  readonly isSet: boolean;
  /** Whether apply replaces the value whole, where the field overrides its type. */
  readonly isAtomic?: boolean | undefined;
  /** Values that the API accepts, of the items for a list; undefined for any. */
  readonly values: readonly string[] | undefined;
  /** True where `0`, `false` and `''` mean an absent field. */
  readonly omitsZero: boolean;
  /** The default value; only list map keys have one. */
  readonly default: string | undefined;
}

/** A type with fields. */
export interface Definition {
  readonly fields: ReadonlyMap<string, FieldDefinition>;
  /** Names of the required ones. */
  readonly required: readonly string[];
  /** True if apply replaces the value whole. */
  readonly isAtomic: boolean;
}

/** The definition that a type names, such as `@core.Pod`; undefined for all other types. */
export type FindDefinition = (type: string) => Definition | undefined;

/** Reads `text` when first asked. */
export function definitionsIn(text: string): FindDefinition {
  let lines: ReadonlyMap<string, string> | undefined;
  const definitions = new Map<string, Definition>();
  return (type) => {
    const known = definitions.get(type);
    if (known !== undefined || !type.startsWith('@')) return known;
    lines ??= new Map(text.split('\n').map(readLine));
    const line = lines.get(type.slice(1)) ?? lines.get(`${type.slice(1)}~`);
    if (line === undefined) return undefined;
    const fields = new Map(line === '' ? [] : line.split(';').map(readField));
    const required = [...fields.keys()].filter((name) => fields.get(name)?.required);
    const definition = { fields, required, isAtomic: lines.has(`${type.slice(1)}~`) };
    definitions.set(type, definition);
    return definition;
  };
}

/** Types of the kinds that servers offer by default, which are those that have builders. */
export const definitionOf: FindDefinition = definitionsIn(definitionsText);

/** The type of a built-in kind, such as `@apps.Deployment` or `@autoscaling/v2.HorizontalPodAutoscaler`; `a` for others. */
export function typeOfKind(apiVersion: string, kind: string): string {
  const [first = '', version = first] = apiVersion.split('/');
  const isBuiltIn = !first.includes('.') || first.endsWith('.k8s.io');
  const label = version === first ? 'core' : (first.split('.')[0] ?? '');
  return isBuiltIn ? `@${label}${version === 'v1' ? '' : `/${version}`}.${kind}` : 'a';
}

function readLine(line: string): [name: string, fields: string] {
  const equals = line.indexOf('=');
  return [line.slice(0, equals), line.slice(equals + 1)];
}

function readField(text: string): [name: string, field: FieldDefinition] {
  const colon = text.indexOf(':');
  const required = text[colon - 1] === '!';
  const [type = 'a', ...options] = text.slice(colon + 1).split('|');
  const option = (letter: string): string | undefined => options.find((each) => each.startsWith(letter))?.slice(1);
  const preset = option('d');
  const field: FieldDefinition = {
    type,
    required,
    keys: option('k')?.split(',') ?? [],
    isSet: options.includes('s'),
    isAtomic: options.includes('g') ? false : options.includes('a') || undefined,
    values: option('e')?.split(','),
    omitsZero: options.includes('z'),
    default: preset === undefined ? undefined : (JSON.parse(preset) as string),
  };
  return [text.slice(0, required ? colon - 1 : colon), field];
}
