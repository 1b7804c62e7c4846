/** The text of a file, up to a limit of size. */
import { FileError } from './file-error.ts';

/** The YAML parser needs about 100 times a document's size in memory, and Node's heap has at most 4 GiB by default. */
export const maxFileMebibytes = 32;

/**
 * Stops reading as soon as the input exceeds the limit, so a pipe or a device may be endless.
 * @param remedy what to do about a larger file
 * @throws FileError, or the stream's own error
 */
export async function readText(
  input: AsyncIterable<Uint8Array>,
  remedy: string = 'split it into smaller files',
  maxMebibytes: number = maxFileMebibytes,
): Promise<string> {
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    sizeBytes += chunk.length;
    if (sizeBytes > maxMebibytes * 2 ** 20)
      throw new FileError(`is larger than the limit of ${maxMebibytes} MiB; ${remedy}`);
  }
  return textOf(Buffer.concat(chunks));
}

/** The decoder drops a byte-order mark. @throws FileError */
function textOf(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new FileError('is not UTF-8 text; save it as UTF-8');
  }
}
