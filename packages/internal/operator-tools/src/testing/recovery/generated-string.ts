/** Tells the fixed parts of a generated string from the random ones, by its samples from equal runs. Pure. */

/** The separators are those of lists and configuration files. Few random values have any. */
const betweenSeparators = /[^\s"',;:|{}[\]<>]+/g;
/** The lines of a key or a certificate, and the padding of base64, depend on a random length. */
const pemBody = /(?<=-----BEGIN [A-Z ]+-----)[^-]+/g;
const padding = /=+(?=[\s"]|$)/g;
/** A template string gives these for a value that is lost. */
const lostValues = ['undefined', 'null', 'NaN'];

type Words = readonly string[];

/** Whether `value` has all that is fixed in `samples`. */
export function fits(value: string, samples: readonly string[] | undefined): boolean {
  if (samples === undefined) return false;
  const texts = [value, ...samples].map((text) => text.replaceAll(pemBody, 'X').replaceAll(padding, ''));
  const [shape, ...shapes] = texts.map((text) => text.replaceAll(betweenSeparators, 'x'));
  const isRegular = new Set(shapes).size === 1; // a password with punctuation is not
  const [actual = [], ...usual] = texts.map((text) => text.split(/(\W)/).filter(Boolean));
  return (
    (!isRegular || shape === shapes[0]) &&
    hasSharedWords(actual, usual, isRegular ? 1 : 3) &&
    hasSharedEdges(actual, usual) &&
    hasNoFurtherWords(actual, usual)
  );
}

/** Shorter words than `minLength` may be equal by chance. */
function hasSharedWords(actual: Words, usual: readonly Words[], minLength: number): boolean {
  const count = (words: Words, word: string): number => words.filter((other) => other === word).length;
  const fixed = [...new Set(usual[0])].filter((word) => /\w/.test(word) && word.length >= minLength);
  return fixed.every((word) => usual.some((words) => count(actual, word) >= count(words, word)));
}

function hasSharedEdges(actual: Words, [first = [], ...others]: readonly Words[]): boolean {
  return [(index: number) => index, (index: number) => -1 - index].every((at) => {
    const shared = first.findIndex((_, index) => others.some((words) => words.at(at(index)) !== first.at(at(index))));
    return first.slice(0, Math.max(0, shared)).every((_, index) => actual.at(at(index)) === first.at(at(index)));
  });
}

/** Random words without upper-case letters are numbers, ids or names. Unlike base64, they have no punctuation that could split them. */
function hasNoFurtherWords(actual: Words, usual: readonly Words[]): boolean {
  if (lostValues.some((word) => actual.includes(word) && !usual.some((words) => words.includes(word)))) return false;
  const [first = []] = usual;
  const isPlain = (word: string, index: number): boolean =>
    /^[a-z\d_]+$/.test(word) || usual.every((words) => words[index] === word);
  return (
    actual.length === first.length || !usual.every((words) => words.length === first.length && words.every(isPlain))
  );
}
