/** What an API server makes of the body of our applies, which it reads as YAML. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { CustomResourceDefinition, Namespace } from '@k8sop/builders/kinds';
import { type AnyKind, customResource, type KubeObject, Type } from '@k8sop/operator';
import { HttpKubeClient, openClusterAuth } from '@k8sop/runtime';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const namespace = 'apply-body';
const Note = customResource({
  group: `${namespace}.example.com`,
  version: 'v1',
  kind: 'Note',
  spec: Type.Object({ strings: Type.Optional(Type.Record(Type.String(), Type.String())) }),
});

async function embeddedKubeconfig(resources: AsyncDisposableStack): Promise<string> {
  const api = resources.use(await startApiServer());
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-apply-body-'));
  resources.defer(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'kubeconfig'), api.kubeconfig());
  return join(folder, 'kubeconfig');
}

async function realKubeconfig(resources: AsyncDisposableStack): Promise<string> {
  return resources.use(await sharedControlPlane()).kubeconfig;
}

describe.each([
  ['the embedded server', embeddedKubeconfig],
  ['a real control plane', realKubeconfig],
])('an apply to %s', { timeout: 120_000 }, (_server, kubeconfigOf) => {
  const resources = new AsyncDisposableStack();
  const options = { fieldManager: 'test', signal: new AbortController().signal };
  let client: HttpKubeClient;

  const manifestOf = ({ apiVersion, kind }: AnyKind, name: string, content: object): KubeObject => ({
    apiVersion,
    kind,
    metadata: { namespace, name },
    ...content,
  });

  beforeAll(async () => {
    const auth = await openClusterAuth({ kubeconfig: await kubeconfigOf(resources) });
    client = resources.use(new HttpKubeClient({ auth }));
    await client.apply(Namespace, Namespace.manifest(namespace, {}), options);
    await client.apply<KubeObject>(CustomResourceDefinition, Note.crd().toJSON(), options);
    await vi.waitFor(() => client.apply<KubeObject>(Note, manifestOf(Note, 'stored', { spec: {} }), options), 60_000);
  }, 240_000);
  afterAll(() => resources.disposeAsync());

  /** What a dry run stores of these entries. */
  async function stored(strings: Record<string, string>): Promise<unknown> {
    const note = manifestOf(Note, 'new', { spec: { strings } });
    const { object } = await client.apply<KubeObject>(Note, note, { ...options, dryRun: true });
    return Object(object).spec.strings;
  }

  /** Each character, as a key and a value: alone, and between the spaces that YAML removes around a line break. */
  function entriesOf(from: number, count: number): Record<string, string> {
    const characters = Array.from({ length: count }, (_, offset) => String.fromCodePoint(from + offset));
    return Object.fromEntries(characters.flatMap((one) => [one, `a ${one} b`].map((string) => [string, string])));
  }

  it('stores each character of the basic plane as given, in keys and values', async () => {
    const starts = Array.from({ length: 32 }, (_, block) => block * 0x800).filter((start) => start !== 0xd800);
    for (const start of starts) expect(await stored(entriesOf(start, 0x800))).toEqual(entriesOf(start, 0x800));
  });

  it('stores emoji, and strings that look like YAML or like an escape', async () => {
    const strings = { ...entriesOf(0x1f600, 16), '<<': '~', '\\ud83d': '\\\\ud83d \\u0085', '# a': '&a *a: --- ...' };
    expect(await stored(strings)).toEqual(strings);
  });

  it('stores U+FFFD for each lone surrogate', async () => {
    const halves = Array.from({ length: 0x800 }, (_, offset) => `${offset} ${String.fromCharCode(0xd800 + offset)}`);
    const replaced = halves.map((_, offset) => `${offset} \ufffd`);
    const byItself = (strings: string[]) => Object.fromEntries(strings.map((string) => [string, string]));
    expect(await stored(byItself(halves))).toEqual(byItself(replaced));
  });
});
