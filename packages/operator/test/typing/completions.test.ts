/** An editor makes a new checker after each edit, so the instantiations of one completion are paid at each keystroke. */
import { join } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';

const file = join(import.meta.dirname, 'edited.ts');
const edited = { text: '', version: 0 };
const service = ts.createLanguageService({
  ...ts.sys,
  useCaseSensitiveFileNames: () => true,
  getScriptFileNames: () => [file],
  getScriptVersion: (name) => String(name === file ? edited.version : 0),
  getScriptSnapshot: (name) =>
    ts.ScriptSnapshot.fromString(name === file ? edited.text : (ts.sys.readFile(name) ?? '')),
  getDefaultLibFileName: ts.getDefaultLibFilePath,
  getCompilationSettings: () => ({
    strict: true,
    types: [],
    allowImportingTsExtensions: true,
    customConditions: ['@k8sop/source'],
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ESNext,
  }),
});

const kindWith = (options: string): string => `const Kind = customResource({
  group: 'example.com', version: 'v2', kind: 'Database',
  spec: Type.Object({ storage: Type.Object({ size: Type.String() }) }),
  status: Type.Object({ host: Type.Optional(Type.String()) }),
  ${options}
});`;
const versions = `versions: { v1: {
  spec: Type.Object({ size: Type.String() }),
  up: ({ spec }) => ({ spec: { storage: { size: spec.size } } }),
  down: ({ spec }) => ({ spec: { size: spec.storage.size } }),
} }`;

it.each([
  ['a plain kind', kindWith(''), 'storage'],
  ['a kind with up and down', kindWith(versions), 'storage'],
  ['a generated kind', "import { Certificate as Kind } from '../../../builders/test/gen/certificate.ts';", 'issuer'],
])('completes the spec of %s with fewer than 30,000 instantiations', (_, kind, field) => {
  const before = `import { customResource, Operator, Type } from '@k8sop/operator';
${kind}
Operator.for(Kind).reconcile(async (ctx) => void ctx.resource.spec.`;
  Object.assign(edited, { text: `${before});`, version: edited.version + 1 });
  const completions = service.getCompletionsAtPosition(file, before.length, {});
  expect(completions?.entries.map(({ name }) => name)).toContain(field);
  expect(service.getProgram()?.getInstantiationCount()).toBeLessThan(30_000);
});
