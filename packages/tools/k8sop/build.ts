/**
 * Builds the package `k8sop` into `dist` of the repository's root: every `@k8sop/*` package as one set of modules, so that a
 * class is the same class whichever entry it is imported from. Runs as `prepare` of the root manifest, which is what an
 * install from git reads, with nothing but that manifest's dependencies.
 */
import { cpSync, globSync, readFileSync, rmSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { packageFolders } from '../../../scripts/packages.ts';
import { writeBundledLibraries } from '../../../scripts/release/bundled-libraries.ts';
import { bundledSources } from '../../../scripts/release/bundled-packages.ts';
import { writeDeclarations } from '../../../scripts/release/declarations.ts';
import { addNodeCheck } from '../../../scripts/release/node-check.ts';
import { editSourceMap, withoutLibrarySources } from '../../../scripts/release/source-maps.ts';
import { withManualOfAllInOne } from '../cli/src/commands/all-in-one.ts';

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, string | { readonly '@k8sop/source'?: string }>>;
  readonly bin?: Readonly<Record<string, string>>;
}

const root = resolve(import.meta.dirname, '../../..');
const dist = join(root, 'dist');
const readManifest = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

/** Entry of the built package, without extension → its source. */
const entries = new Map<string, string>();
const commands = new Map<string, string>();
/** The specifier by which packages import each other → its source. */
const sources = bundledSources(join(root, 'packages/operator'));

for (const folder of packageFolders) {
  const { name, exports, bin = {} } = readManifest(folder);
  for (const [subpath, target] of Object.entries(exports)) {
    if (typeof target === 'string' || target['@k8sop/source'] === undefined) continue;
    const source = join(folder, target['@k8sop/source']);
    sources.set(name + subpath.slice(1), source);
    const isOwn = name === '@k8sop/k8sop';
    if (isOwn && subpath === './builders') continue; // a re-export for this repository; the entry is that of the package itself
    if (name === '@k8sop/cli') continue; // the first entry has its exports
    entries.set(isOwn ? subpath.slice(2) || 'index' : basename(folder) + subpath.slice(1), source);
  }
  for (const command of Object.keys(bin)) commands.set(`bin/${command}`, join(folder, `src/bin/${command}.ts`));
}

/** The runtime needs a few files of three libraries. Its folder `parts` has a file for each, which names them. */
const partOf: Readonly<Record<string, string>> = {
  undici: 'undici.js',
  '@prometheus-io/client': 'prometheus.js',
  '@kubernetes/client-node': 'client-node.js',
};

const runtimeParts: Plugin = {
  name: 'runtime parts',
  setup: (hooks) => {
    hooks.onResolve(
      { filter: /^(undici|@prometheus-io\/client|@kubernetes\/client-node)(\/|$)/ },
      ({ path, importer }) => {
        if (!importer.startsWith(join(root, 'packages/runtime/'))) return undefined;
        if (path.endsWith('.js')) return { path: createRequire(importer).resolve(path) };
        return { path: join(root, `packages/runtime/parts/${partOf[path]}`) };
      },
    );
  },
};

/** Messages cite the manual by its path in `@k8sop/operator`, which a user of `k8sop` does not have. */
const manualPaths: Plugin = {
  name: 'manual paths',
  setup: (hooks) => {
    hooks.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
      contents: withManualOfAllInOne(readFileSync(path, 'utf8')),
      loader: 'ts',
    }));
  },
};

const yaml = dirname(createRequire(import.meta.url).resolve('yaml/package.json'));

/**
 * All libraries are bundled. Some have install scripts, which package managers block or prompt for; some are large for
 * what is used of them, such as TypeBox, whose 250 files would take 12 MB and most of an operator's start; and CommonJS
 * packages that call `require` would stop a user's own bundle from running.
 */
const modules: Plugin = {
  name: 'modules',
  setup: (hooks) => {
    hooks.onResolve({ filter: /^@k8sop\// }, ({ path }) => ({ path: sources.get(path) ?? '', sideEffects: false }));
    // Use its ES modules for browsers: a dynamic import of its CommonJS modules would find no named exports.
    hooks.onResolve({ filter: /^yaml$/ }, () => ({ path: join(yaml, 'browser/index.js') }));
    hooks.onResolve({ filter: /^[^./]/ }, ({ path, kind }) =>
      kind === 'require-call' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
    );
    // Modules have no `require`, which bundled CommonJS packages call.
    hooks.onLoad({ filter: /^/, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule(${JSON.stringify(path)});`,
    }));
    hooks.onLoad({ filter: /classic-level[\\/]binding\.js$/ }, ({ path }) => ({
      contents: `let file;
        try {
          file = require('node-gyp-build/node-gyp-build.js').path(__dirname);
        } catch (cause) {
          const hint = 'if this is a bundle, leave k8sop out of it, as with --external:k8sop of esbuild, and install it alongside';
          throw new Error('there is no LevelDB for this platform in ' + __dirname + '; ' + hint, { cause });
        }
        module.exports = require('node:module').createRequire(file)(file);`,
      resolveDir: dirname(path),
    }));
  },
};

rmSync(dist, { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: {
    ...Object.fromEntries(entries),
    ...Object.fromEntries(commands),
    'internal/raft-thread-entry': join(
      root,
      globSync('packages/{*,internal/*,tools/*}/src/**/raft-thread-entry.ts', { cwd: root })[0] ?? '',
    ),
  },
  outdir: dist,
  chunkNames: 'internal/[name]-[hash]',
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node22.19',
  // Less to parse at each start and to keep in memory. Identifiers and line breaks stay, so that stack traces are
  // readable.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 160,
  sourcemap: true, // Node reads the maps only with --enable-source-maps
  define: { __dirname: 'import.meta.dirname' },
  plugins: [runtimeParts, modules, manualPaths],
  metafile: true,
  logLevel: 'warning',
  logOverride: { 'unsupported-dynamic-import': 'silent' }, // users' modules, named on a command line
});

const entryFiles = [...entries.keys(), ...commands.keys()].map((entry) => join(dist, `${entry}.js`));
addNodeCheck(entryFiles, join(dist, 'internal'));
for (const file of globSync('**/*.js.map', { cwd: dist })) editSourceMap(join(dist, file), withoutLibrarySources);

const header = '/// <reference types="node" />\n';
writeDeclarations({ root: join(root, 'packages'), dist, entries, sources, header });

const level = dirname(createRequire(import.meta.url).resolve('classic-level/package.json'));
cpSync(join(level, 'prebuilds'), join(dist, 'internal/prebuilds'), { recursive: true });
cpSync(join(root, 'proto/k8sop/raft/v1/raft.proto'), join(dist, 'raft.proto'));

writeBundledLibraries({ folder: root, metafile }, dist);
