/**
 * The resourceVersion of a watch event, read from its bytes without decoding them.
 *
 * A key cannot occur inside a JSON string, because its quotes would be escaped there. So when the line holds exactly
 * one `"resourceVersion":"`, that is the object's own. Other lines are left to the decoder: those with no such key,
 * those with several (an Event contains the version of its involved object), and those that do not start with the
 * prefix that servers write.
 */

const eventPrefixes: readonly Buffer[] = ['{"type":"MODIFIED","object":{', '{"type":"ADDED","object":{'].map((text) =>
  Buffer.from(text),
);
const versionKey: Buffer = Buffer.from('"resourceVersion":"');
const quoteByte = 0x22;
/** Longer versions do not fit into 64 bits. */
const maxVersionLength = 20;

/** Undefined unless the line is certainly an ADDED or MODIFIED event. */
export function eventVersion(line: Buffer): string | undefined {
  if (!eventPrefixes.some((prefix) => startsWith(line, prefix))) {
    return undefined;
  }
  const key = line.indexOf(versionKey);
  if (key < 0 || line.indexOf(versionKey, key + versionKey.length) >= 0) {
    return undefined;
  }
  const start = key + versionKey.length;
  const end = line.indexOf(quoteByte, start);
  return end <= start || end - start > maxVersionLength ? undefined : line.toString('latin1', start, end);
}

function startsWith(line: Buffer, prefix: Buffer): boolean {
  if (line.length < prefix.length) {
    return false;
  }
  for (let i = 0; i < prefix.length; i++) {
    if (line[i] !== prefix[i]) {
      return false;
    }
  }
  return true;
}
