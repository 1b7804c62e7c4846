/**
 * Which fields Kubernetes' protobuf messages have, for the definitions of the schema bundle.
 *
 * Grammar of a line: `package.Type=field,field…` in the order of their numbers, from 1 on. `-` is a number without a field,
 * and `(field,field…)` an embedded message whose fields JSON has among those of its owner.
 */
import { messageFieldsText } from './gen/message-fields.ts';

/** The name of the field with number `index + 1`; a list for an embedded message. */
export type MessageFields = readonly (string | MessageFields)[];

let lines: ReadonlyMap<string, string> | undefined;
const read = new Map<string, MessageFields>();

/** The fields of `core.PodSpec`; none for a type that the bundle lacks. */
export function messageFields(typeName: string): MessageFields {
  let fields = read.get(typeName);
  if (fields === undefined) {
    lines ??= new Map(messageFieldsText.split('\n').map((line) => line.split('=', 2) as [string, string]));
    read.set(typeName, (fields = parse(lines.get(typeName) ?? '')));
  }
  return fields;
}

function parse(text: string): MessageFields {
  const quoted = text.replaceAll(/[^,()]+/g, (name) => JSON.stringify(name));
  return JSON.parse(`[${quoted.replaceAll('(', '[').replaceAll(')', ']')}]`) as MessageFields;
}
