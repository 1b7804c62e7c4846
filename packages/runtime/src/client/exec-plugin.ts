/**
 * Runs the credential plugin that a kubeconfig names under `exec`, as kubectl does.
 * @see https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { isatty } from 'node:tty';
import type { CredentialIssuer, IssuedCredentials } from './issued-credentials.ts';
import type { KubeconfigFields } from './kubeconfig-fields.ts';

const API_GROUP = 'client.authentication.k8s.io';
const API_VERSIONS = [`${API_GROUP}/v1`, `${API_GROUP}/v1beta1`];
const MODES = ['Never', 'IfAvailable', 'Always'];
const MAX_OUTPUT_CHARS = 1_000_000;
const MAX_EXCERPT_CHARS = 300;

/** What a plugin with `provideClusterInfo` learns of the cluster. */
export type ClusterInfo = Readonly<Record<string, unknown>>;

/**
 * The plugin as the kubeconfig states it.
 * @throws RuntimeError `KUBECONFIG_INVALID` naming file, field and fix.
 */
export function execPlugin(exec: KubeconfigFields, cluster: ClusterInfo): CredentialIssuer {
  const stated = exec.text('command');
  if (stated === '') throw exec.invalid('command', 'is missing; name the program that prints the credentials');
  const apiVersion = exec.text('apiVersion');
  if (!API_VERSIONS.includes(apiVersion)) {
    throw exec.invalid('apiVersion', `"${apiVersion}" is not supported; write ${API_VERSIONS.join(' or ')}`);
  }
  const mode = exec.text('interactiveMode') || (apiVersion === API_VERSIONS[0] ? '' : 'IfAvailable');
  if (!MODES.includes(mode)) {
    throw exec.invalid(
      'interactiveMode',
      `${mode === '' ? 'is missing' : `"${mode}" is unknown`}; write Never, IfAvailable or Always`,
    );
  }
  // A bare name is looked up in PATH; any other relative path starts at the kubeconfig.
  const command = /[/\\]/.test(stated) ? exec.absolute(stated) : stated;
  const variables = Object.fromEntries(exec.sections('env').map((entry) => [entry.text('name'), entry.text('value')]));
  const args = exec.texts('args');
  const spec = exec.flag('provideClusterInfo') ? { cluster } : {};
  const installHint = exec.text('installHint');

  return {
    name: `${exec.path} "${stated}"`,
    issue: async (signal) => {
      const interactive = mode !== 'Never' && isatty(0);
      if (mode === 'Always' && !interactive) {
        throw new Error('it asks questions (interactiveMode: Always), and standard input is not a terminal');
      }
      const info = { kind: 'ExecCredential', apiVersion, spec: { ...spec, interactive } };
      const child = spawn(command, args, {
        env: { ...process.env, ...variables, KUBERNETES_EXEC_INFO: JSON.stringify(info) },
        stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
        signal,
      });
      try {
        return readCredential(await outputOf(child), apiVersion);
      } catch (error) {
        signal.throwIfAborted();
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
        const hint = installHint === '' ? 'install it, or correct the command' : installHint;
        throw new Error(`the program "${command}" was not found; ${hint}`, { cause: error });
      }
    },
  };
}

/** Standard output of a plugin that ended well. What it tells people on standard error is shown while it runs. */
function outputOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    let output = '';
    let told = '';
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (output.length > MAX_OUTPUT_CHARS) {
        child.kill();
        reject(new Error(`it printed more than ${MAX_OUTPUT_CHARS} characters`));
      }
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      process.stderr.write(text);
      told = (told + text).slice(-MAX_EXCERPT_CHARS);
    });
    child.on('error', reject);
    child.on('close', (code, killedBy) => {
      if (code === 0) return resolve(output);
      const end = code === null ? `it was killed by ${killedBy}` : `it exited with code ${code}`;
      reject(new Error([end, told.replaceAll(/\s+/g, ' ').trim()].filter((part) => part !== '').join(': ')));
    });
  });
}

interface ExecCredential {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly status?: {
    readonly token?: string;
    readonly clientCertificateData?: string;
    readonly clientKeyData?: string;
    readonly expirationTimestamp?: string;
  };
}

function readCredential(output: string, apiVersion: string): IssuedCredentials {
  const { kind, apiVersion: printed, status } = parse(output);
  if (kind !== 'ExecCredential' || printed !== apiVersion) {
    throw new Error(
      `it printed ${printed ?? 'no apiVersion'} ${kind ?? 'without kind'}, not ${apiVersion} ExecCredential`,
    );
  }
  const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp } = status ?? {};
  if (!token && !cert && !key) throw new Error('it printed neither status.token nor status.clientCertificateData');
  const expiresMs = Date.parse(expirationTimestamp ?? '');
  return {
    ...(token ? { token } : {}),
    ...(cert ? { cert } : {}),
    ...(key ? { key } : {}),
    ...(Number.isNaN(expiresMs) ? {} : { expiresMs }),
  };
}

function parse(output: string): ExecCredential {
  try {
    // Windows programs may begin with a byte-order mark, which `trim` removes.
    return (JSON.parse(output.trim()) as ExecCredential | null) ?? {};
  } catch {
    throw new Error('what it printed is not valid JSON'); // the cause would quote it
  }
}
