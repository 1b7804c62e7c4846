/** Finds the cluster and the user of a context in kubeconfig files, merged as kubectl does. */
import { readFile } from 'node:fs/promises';
import { decodeYamlText } from '@k8sop/builders/file-text';
import type { Document } from 'yaml';
import { KubeconfigFields, kubeconfigInvalid } from './kubeconfig-fields.ts';
import type { KubeconfigSource } from './kubeconfig-source.ts';

export interface KubeconfigChoice extends KubeconfigSource {
  /** Context to use instead of the file's `current-context`. */
  readonly context?: string;
}

export interface ChosenContext {
  readonly name: string;
  /** The names of all contexts in the files. */
  readonly allNames: readonly string[];
  readonly clusterName: string;
  readonly cluster: KubeconfigFields;
  /** Undefined for a context without user. */
  readonly user: KubeconfigFields | undefined;
}

/** @throws RuntimeError `KUBECONFIG_INVALID` naming file, field and fix. */
export async function readContext({ files, content, context }: KubeconfigChoice): Promise<ChosenContext> {
  const configs: KubeconfigFields[] = [];
  for (const file of files) {
    const bytes = content === undefined ? await readIfPresent(file) : Buffer.from(content);
    if (bytes !== undefined) configs.push(await parseConfig(file, bytes));
  }
  if (configs.length === 0) {
    throw kubeconfigInvalid(files, 'no such file; set KUBECONFIG to an existing kubeconfig, or run inside a cluster');
  }
  const current = configs.map((config) => config.text('current-context')).find((name) => name !== '') ?? '';
  const name = context ?? current;
  if (name === '') {
    const known = namesIn(configs, 'contexts');
    const how =
      content === undefined ? 'kubectl config use-context NAME' : 'call loadFromDefault() or setCurrentContext()';
    throw kubeconfigInvalid(files, `current-context is not set; choose one of: ${known} (${how})`);
  }
  const find = (field: string, list: string, wanted: string): KubeconfigFields => {
    const found = entryOf(configs, list, wanted);
    if (found !== undefined) return found;
    throw kubeconfigInvalid(files, `${field} "${wanted}" is not among the ${list}: ${namesIn(configs, list)}`);
  };
  const chosen = find(context === undefined ? 'current-context' : 'the requested context', 'contexts', name);
  const user = chosen.text('user');
  return {
    name,
    allNames: entryNames(configs, 'contexts'),
    clusterName: chosen.text('cluster'),
    cluster: find(`${chosen.path}.cluster`, 'clusters', chosen.text('cluster')),
    user: user === '' ? undefined : find(`${chosen.path}.user`, 'users', user),
  };
}

function entryOf(configs: readonly KubeconfigFields[], list: string, name: string): KubeconfigFields | undefined {
  const body = list.slice(0, -1); // `clusters` holds entries with `name` and `cluster`
  for (const config of configs) {
    const entry = config.sections(list).find((candidate) => candidate.raw('name') === name);
    if (entry !== undefined) return new KubeconfigFields(config.file, `${list}["${name}"]`, entry.raw(body));
  }
  return undefined;
}

function entryNames(configs: readonly KubeconfigFields[], list: string): readonly string[] {
  return configs.flatMap((config) => config.sections(list).map((entry) => String(entry.raw('name'))));
}

function namesIn(configs: readonly KubeconfigFields[], list: string): string {
  return [...new Set(entryNames(configs, list))].join(', ') || 'none';
}

async function readIfPresent(file: string): Promise<Uint8Array | undefined> {
  try {
    return await readFile(file);
  } catch (cause) {
    const { code = 'unknown error' } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT') return undefined;
    throw kubeconfigInvalid([file], `cannot be read (${code})`, cause);
  }
}

async function parseConfig(file: string, bytes: Uint8Array): Promise<KubeconfigFields> {
  const { parseAllDocuments } = await import('yaml');
  const [document] = parseAllDocuments(textOf(file, bytes), { merge: true, uniqueKeys: false, logLevel: 'error' });
  const [error] = document?.errors ?? [];
  if (error !== undefined) {
    // The parser's own message quotes the file, which may hold credentials; code and line do not.
    const reason = error.code.toLowerCase().replaceAll('_', ' ');
    const place = error.linePos === undefined ? '' : ` in line ${error.linePos[0].line}`;
    throw kubeconfigInvalid(
      [file],
      `is not valid YAML: ${reason}${place}; compare it with the output of "kubectl config view"`,
    );
  }
  return new KubeconfigFields(file, '', valueOf(file, document));
}

function valueOf(file: string, document: Document | undefined): unknown {
  try {
    return document?.toJS();
  } catch {
    // The cause would quote the name of an alias, which may be a password that begins with "*".
    throw kubeconfigInvalid(
      [file],
      'is not valid YAML: an alias (*) or merge key (<<) leads nowhere; quote a string that begins with "*"',
    );
  }
}

function textOf(file: string, bytes: Uint8Array): string {
  try {
    return withPlainSpaces(decodeYamlText(bytes));
  } catch (error) {
    throw kubeconfigInvalid([file], (error as Error).message);
  }
}

/** Text copied from a web page has no-break spaces. Those that indent, separate or trail become spaces; quoted strings stay. */
function withPlainSpaces(text: string): string {
  return text.replaceAll(
    /"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|((?<=^|[-:,[{])[ \u00a0]+|[ \u00a0]+(?=$|[#\]}]))/gm,
    (token, spaces) => (spaces === undefined ? token : ' '.repeat(token.length)),
  );
}
