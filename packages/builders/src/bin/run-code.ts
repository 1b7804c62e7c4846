/** `k8sop-manifests import` and `k8sop-manifests types`: from YAML to TypeScript. */
import { importModule } from '../code/import-module.ts';
import { importWarnings } from '../code/import-warnings.ts';
import { DocumentError } from '../code/document-error.ts';
import { typesModule } from '../code/types-module.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { packageName } from './package-name.ts';
import { readDocuments } from './read-documents.ts';
import type { ManifestsOutput } from './print-manifests.ts';

const printers: Readonly<Record<'import' | 'types', (objects: readonly KubeObject[], packageName: string) => string>> =
  {
    import: importModule,
    types: typesModule,
  };

/** Prints one module for all files. Exit codes as for the whole command. */
export async function runCode(
  command: keyof typeof printers,
  files: readonly string[],
  output: ManifestsOutput,
): Promise<0 | 1 | 2> {
  const usage = `usage: k8sop-manifests ${command} FILE.yaml…   ('-' reads standard input)\n`;
  if (files.includes('--help') || files.includes('-h')) {
    output.out(usage);
    return 0;
  }
  const option = files.find((file) => /^-./.test(file));
  if (option !== undefined || files.length === 0) {
    const reason = option === undefined ? 'at least one FILE is required' : `there is no option ${option}`;
    output.err(`k8sop-manifests: ${reason}\n\n${usage}`);
    return 2;
  }
  try {
    const objects: KubeObject[] = [];
    const warn = (message: string): void => output.err(`k8sop-manifests: ${message}\n`);
    for (const file of files) objects.push(...(await readDocuments(file, warn)));
    output.out(printers[command](objects, packageName()));
    if (command === 'import') {
      objects.flatMap(importWarnings).forEach(warn);
    }
    if (objects.some(({ kind }) => kind === 'Secret')) {
      warn('the output contains the data of Secrets; keep it out of version control');
    }
    return 0;
  } catch (error) {
    if (!(error instanceof DocumentError)) throw error;
    output.err(`k8sop-manifests: ${error.message}\n`);
    return 1;
  }
}
