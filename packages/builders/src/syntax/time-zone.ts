/**
 * Names of the IANA time zone database. Go opens a file of that name, so case matters. `Intl` ignores case and also accepts
 * offsets and Java's abbreviations, such as `PST`.
 */

/** The only names without a region that are in upper case. */
const upperCaseName =
  /^(?:[CEMW]ET|[EHM]ST|EST5EDT|CST6CDT|MST7MDT|PST8PDT|GB|GMT(?:[+-]?0)?|NZ(?:-CHAT)?|PRC|RO[CK]|UCT|UTC|W-SU)$/;

/** A word of any other name, in its proper case. */
const word = /^(?:(?!Gmt|Utc|Uct|Us$|Gb$)(?:[A-Z]+[a-z]+)+|of|au|es|US|GB|GMT|UTC|UCT|IN|ACT|LHI|NSW|)$/;

/** Whether Kubernetes accepts `name` as the `timeZone` of a CronJob. */
export function isTimeZone(name: string): boolean {
  if (upperCaseName.test(name)) return true;
  if (name.length <= 3 || !/^[A-Z]/.test(name) || !name.split(/[^A-Za-z]/).every((part) => word.test(part))) {
    return false;
  }
  try {
    const resolved = new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone;
    return resolved === name || resolved.toLowerCase() !== name.toLowerCase(); // an alias resolves to another name
  } catch {
    return false;
  }
}
