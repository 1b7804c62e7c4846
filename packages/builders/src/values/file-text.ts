/** Entry `@k8sop/builders/file-text`: the text of a file, however it was saved. */

/**
 * Files from Windows come in UTF-16 and with a byte-order mark; the decoders drop the mark.
 * @throws TypeError whose message names the expected encoding; prefix it with the file's name.
 */
export function decodeFileText(bytes: Uint8Array): string {
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[bytes.subarray(0, 2).join()] ?? 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    throw new TypeError(`is not ${encoding.toUpperCase()} text; save it as UTF-8`, { cause: error });
  }
}

/**
 * Like {@link decodeFileText}, with LF for each lone CR. kubectl reads such a CR as a line end; the package `yaml` does
 * not.
 */
export function decodeYamlText(bytes: Uint8Array): string {
  return decodeFileText(bytes).replaceAll(/\r(?!\n)/g, '\n');
}
