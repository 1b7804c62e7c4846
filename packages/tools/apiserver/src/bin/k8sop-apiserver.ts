#!/usr/bin/env node
/** `k8sop-apiserver`: the embedded API server as a process. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startApiServer } from '../index.ts';

const usage =
  'usage: k8sop-apiserver [--port N] [--kubeconfig FILE] [--rbac] [--workloads] [--service NAMESPACE/NAME=URL]';

const helpText = `${usage}

Runs an in-memory Kubernetes API server on loopback. Prints KUBECONFIG=FILE once it serves requests.
  --port N                      the port to listen on (default: a free port)
  --kubeconfig FILE             where to write the administrator's kubeconfig (default: a temporary file)
  --rbac                        enforce RBAC (default: every authenticated user may do everything)
  --workloads                   run the workload controllers and a simulated node
  --service NAMESPACE/NAME=URL  the URL of a Service behind a webhook (repeatable)

Exits with 0 on SIGTERM, SIGINT or SIGHUP, and with 1 if it cannot start.`;

interface Arguments {
  readonly port: number;
  readonly kubeconfig: string | undefined;
  readonly rbac: boolean;
  readonly workloads: boolean;
  readonly services: Readonly<Record<string, string>>;
  readonly help: boolean;
}

function readArguments(): Arguments {
  const { values } = parseArgs({
    options: {
      port: { type: 'string' },
      kubeconfig: { type: 'string' },
      rbac: { type: 'boolean', default: false },
      workloads: { type: 'boolean', default: false },
      service: { type: 'string', multiple: true, default: [] },
      help: { type: 'boolean', default: false },
    },
  });
  const { kubeconfig, rbac, workloads, service, help } = values;
  const port = values.port ?? '0';
  if (!/^\d+$/.test(port)) throw new Error(`--port ${port} is not a number`);
  if (/\n|":/.test(kubeconfig ?? ''))
    throw new Error("--kubeconfig needs the path to write to, not a kubeconfig's content");
  const services = service.map((text): [string, string] => {
    const equals = text.indexOf('=');
    if (equals === -1) throw new Error(`--service ${text} needs a URL after =`);
    return [text.slice(0, equals), text.slice(equals + 1)];
  });
  return { port: Number(port), kubeconfig, rbac, workloads, services: Object.fromEntries(services), help };
}

async function main(): Promise<void> {
  const { port, kubeconfig, rbac, workloads, services, help } = readArguments();
  if (help) {
    console.log(helpText);
    return;
  }
  const stopping = new Promise<void>((done) => {
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => done());
  });
  const auth = rbac ? 'rbac' : 'allow';
  await using api = await startApiServer({ port, auth, serviceAccounts: true, workloads, services });
  const scratch = kubeconfig === undefined ? await mkdtemp(join(tmpdir(), 'k8sop-apiserver-')) : undefined;
  const file = resolve(kubeconfig ?? join(scratch ?? '', 'kubeconfig'));
  await writeFile(file, api.kubeconfig(), { mode: 0o600 });
  console.log(`KUBECONFIG=${file}`);
  const idle = setInterval(() => undefined, 2 ** 30); // keeps the process alive while no client is connected
  await stopping;
  clearInterval(idle);
  if (scratch !== undefined) await rm(scratch, { recursive: true, force: true });
}

try {
  await main();
} catch (error) {
  console.error(`k8sop-apiserver: ${error instanceof Error ? error.message : String(error)}; ${usage}`);
  process.exitCode = 1;
}
