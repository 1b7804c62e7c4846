/** The sentence with which an API has rejected a request. The rest of its response can repeat the input, and stays out of the log. Pure. */
import { isError } from './map-errors.ts';
import { maskUrls } from './mask-urls.ts';

/** Where clients keep the parsed response. */
const bodyPaths = ['response.data', 'response.body', 'body', 'data'];
/** Where APIs give their reason. */
const messagePaths = [
  'message',
  'message.0',
  'error.message',
  'errors.0.message',
  'error_description',
  'detail',
  'error',
];
const paths = bodyPaths.flatMap((body) => messagePaths.map((message) => `${body}.${message}`.split('.')));
/**
 * As in Joi's `"password" with value "…" fails to match`. Other quoted strings are names. The value may have quotes of its own, and a
 * truncated one has no end.
 */
const quotedValue = /(with value )(["'`])(?:.*?\2(?= fails to match)|.*?\2(?=[\s.,;:)]|$)|.*)/gis;
const maxChars = 1_024;
/** Bounds a chain of causes, which may be circular. */
const maxDepth = 8;

/** The masked sentence of `error`, or else of its nearest cause that has one. */
export function responseMessageOf(error: unknown, depth = 0): string | undefined {
  if (!isError(error) || depth === maxDepth) return undefined;
  for (const path of paths) {
    const found = path.reduce<unknown>(fieldOf, error);
    if (typeof found === 'string' && found !== '') return masked(found);
  }
  return responseMessageOf(fieldOf(error, 'cause'), depth + 1);
}

function masked(reason: string): string {
  return maskUrls(reason).slice(0, maxChars).replaceAll(quotedValue, '$1$2***$2');
}

function fieldOf(value: unknown, name: string): unknown {
  try {
    return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
  } catch {
    return undefined; // a getter threw
  }
}
