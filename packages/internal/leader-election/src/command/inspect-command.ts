/** `k8sop-raft inspect`: prints what a data directory or a backup holds. Read-only, also for a corrupt one. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { inspect } from 'node:util';
import { type DataDirectoryReport, inspectDataDirectory } from '@k8sop/raft-level';
import { sizeText } from '../raft/protocol/map-size.ts';
import { verifyBackup } from '../raft/restore/verify-backup.ts';
import type { RaftCommandOutput } from './command-output.ts';

/** @returns 0 for a healthy directory or backup, 1 for a corrupt directory. @throws for a missing path, or a corrupt backup. */
export async function inspectCommand(
  path: string,
  { json }: { readonly json: boolean },
  output: RaftCommandOutput,
): Promise<number> {
  const found = await stat(path).catch(() => undefined); // `inspectDataDirectory` reports the error
  if (found?.isFile() && found.size === 0) throw new Error(`${path} is empty, so the command that wrote it has failed`);
  if (found?.isDirectory() === false) {
    output.out(await describeBackup(path, json));
    return 0;
  }
  const report = await inspectDataDirectory(path);
  output.out(json ? `${JSON.stringify({ ...report, entries: report.entries.map(plainEntry) })}\n` : textOf(report));
  return isHealthy(report) ? 0 : 1;
}

async function describeBackup(file: string, json: boolean): Promise<string> {
  const summary = await verifyBackup(createReadStream(file), { signal: new AbortController().signal });
  if (json) return `${JSON.stringify({ file, ...summary })}\n`;
  const lines = [
    `backup      ${file}, complete`,
    `generation  ${summary.generation}`,
    `log         up to index ${summary.lastIndex}, in term ${summary.term}`,
    `map         ${sizeText(summary)}`,
  ];
  return `${lines.join('\n')}\n`;
}

export function isHealthy({ format, slots, watermark, damaged, gaps, problems }: DataDirectoryReport): boolean {
  const meta = slots.some((slot) => slot !== undefined);
  return (
    format !== undefined && meta && watermark !== 'damaged' && damaged.length + gaps.length + problems.length === 0
  );
}

/** Without the command's bytes: they are the application's, and may be secret. */
function plainEntry(entry: DataDirectoryReport['entries'][number]): object {
  const { index, term, type, data } = entry;
  return { index, term, type, bytes: data.byteLength };
}

function textOf(report: DataDirectoryReport): string {
  const { slots, entries, entryCount, damaged, gaps, snapshots, problems } = report;
  const [newest] = slots.filter((slot) => slot !== undefined).sort((a, b) => b.seq - a.seq);
  const { identity, hardState } = newest ?? {};
  const lines = [
    `directory   ${report.directory}`,
    `format      ${report.format ?? 'missing'}`,
    `cluster     ${identity?.clusterId || 'none'}`,
    `uuid        ${identity?.uuid ?? 'unknown'}`,
    `hard state  ${hardState === undefined ? 'corrupt: both copies' : inspect(hardState, { breakLength: Infinity })}`,
    `entries     ${entryCount}${entries.length === 0 ? '' : `, up to index ${entries.at(-1)?.index} of term ${entries.at(-1)?.term}`}`,
    `watermark   ${inspect(report.watermark, { breakLength: Infinity })}`,
    `snapshots   ${snapshots.map(({ name, sizeBytes }) => `${name} (${sizeBytes} B)`).join(', ') || 'none'}`,
    ...damaged.map((index) => `corrupt     entry ${index}`),
    ...gaps.map(({ from, to }) => `missing     entries ${from} to ${to}`),
    ...problems.map((problem) => `problem     ${problem}`),
  ];
  return `${lines.join('\n')}\n`;
}
