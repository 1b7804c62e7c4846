/** Keys and size of ConfigMaps and Secrets. Messages never hold content. */
import type { Report } from '../builder-error.ts';
import { base64Size } from '../values/base64.ts';

/** Limit of all values of an object together, in bytes. */
const maxDataBytes = 1_048_576;

const keyPattern = /^[-._a-zA-Z0-9]+$/;

/** The two maps of an object: one holds strings, one base64. */
export interface ConfigContent {
  readonly text: Readonly<Record<string, string>> | undefined;
  readonly textField: 'data' | 'stringData';
  readonly binary: Readonly<Record<string, string>> | undefined;
  readonly binaryField: 'binaryData' | 'data';
}

/** Reports illegal keys, values that are not base64, and content that is too large. */
export function checkConfigData(content: ConfigContent, report: Report): void {
  const { text, binary, textField, binaryField } = content;
  let size = 0;
  for (const [key, value] of Object.entries(text ?? {})) {
    checkConfigKey(key, `${textField}.${key}`, report);
    size += new TextEncoder().encode(value).length;
  }
  for (const [key, value] of Object.entries(binary ?? {})) {
    checkConfigKey(key, `${binaryField}.${key}`, report);
    const bytes = base64Size(value);
    if (bytes < 0) report('CONFIG_KEY', `${binaryField}.${key}`, 'the value is not base64');
    size += Math.max(bytes, 0);
  }
  if (size > maxDataBytes) report('SIZE', 'data', `the data has ${size} bytes; at most ${maxDataBytes} are allowed`);
}

/** Reports `CONFIG_KEY` unless `key` can name an entry. */
export function checkConfigKey(key: string, path: string, report: Report): void {
  if (key !== undefined && key.length <= 253 && keyPattern.test(key) && key !== '.' && !key.startsWith('..')) return;
  report(
    'CONFIG_KEY',
    path,
    `key "${key}" must be letters, digits, '-', '_' and '.', at most 253, and not begin with '..'`,
  );
}
