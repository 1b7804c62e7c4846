/** The body of an apply. The API server reads it as YAML, which differs from JSON in a few characters of a string. */

/** YAML rejects these characters, or folds them like line breaks. `JSON.stringify` escapes only those below U+0020. */
const unsafeCharacters = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;
/** `JSON.stringify` escapes a surrogate only if it is unpaired. An escaped backslash is matched so that it is skipped. */
const loneSurrogates = /\\\\|\\ud[89a-f][\da-f]{2}/g;

/** JSON that YAML reads as the same value. */
export function applyBody(object: object): string {
  const json = JSON.stringify(object).replace(unsafeCharacters, escaped);
  const wellFormed = json.includes('\\ud') ? withoutLoneSurrogates(json) : json;
  // Until the first line ends, the server's YAML parser buffers each token, in case the whole object turns out to be a key.
  return `{\n${wellFormed.slice(1)}`;
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** UTF-8 has no form for half of a character. YAML rejects it, and every other write stores U+FFFD. */
function withoutLoneSurrogates(json: string): string {
  return json.replace(loneSurrogates, (match) => (match === '\\\\' ? match : '\\ufffd'));
}
