/** Writes protobuf messages by their field numbers, for tests. */
import { BinaryWriter } from '@bufbuild/protobuf/wire';

export type Field = string | number | boolean | Message;
/** Fields by number; a list is a repeated field. */
export interface Message {
  readonly [number: number]: Field | readonly Field[];
}

/** The body of a request or response: the object in its `runtime.Unknown` envelope. */
export function bodyOf(apiVersion: string, kind: string, object: Message): Buffer {
  return Buffer.concat([Buffer.from('k8s\0'), encode({ 1: { 1: apiVersion, 2: kind }, 2: object })]);
}

function encode(message: Message): Uint8Array {
  const writer = new BinaryWriter();
  for (const [number, fields] of Object.entries(message)) {
    for (const field of [fields].flat() as Field[]) write(writer, Number(number), field);
  }
  return writer.finish();
}

function write(writer: BinaryWriter, number: number, field: Field): void {
  if (typeof field === 'object') writer.tag(number, 2).bytes(encode(field));
  else if (typeof field === 'string') writer.tag(number, 2).string(field);
  else writer.tag(number, 0).int64(Number(field));
}
