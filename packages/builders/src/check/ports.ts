/** Port numbers and names. */
import type { Report } from '../builder-error.ts';
import { checkName, portName } from './names.ts';

/** Reports `PORT` unless `port` is 1–65535 or, where names are allowed, a port name. */
export function checkPort(port: number | string | undefined, path: string, report: Report): void {
  if (typeof port !== 'string') checkPortNumber(port, path, report);
  else if (!/^\d+$/.test(port)) checkName(port, portName, path, report, 'PORT');
  else report('PORT', path, `"${port}" is a string, which would be a port name; pass the number ${port}`);
}

/** Reports `PORT` unless `port` is a whole number from 1 to 65535. */
export function checkPortNumber(port: number | undefined, path: string, report: Report): void {
  if (port === undefined || !Number.isInteger(port) || port < 1 || port > 65_535) {
    report('PORT', path, `${port} must be a whole number from 1 to 65535`);
  }
}
