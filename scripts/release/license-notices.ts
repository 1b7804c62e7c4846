/** Collects the notices of a library, and of the code that it embeds, from the installed packages. */
import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';

interface Library {
  readonly name: string;
  readonly folder: string;
}

/** The packages whose code a library contains, so that no import shows it. */
const embeddedPackages: Readonly<Record<string, readonly string[]>> = {
  'classic-level': ['napi-macros'],
  'jsonpath-plus': ['jsep', '@jsep-plugin/assignment', '@jsep-plugin/regex'],
  undici: ['llhttp'], // the root depends on llhttp only for its notice
};

const firstComment = /^(\/\/.*\n)+/;
const wholeFile = /[^]+/;

/** The files that must have a notice, for the libraries that have theirs in an unusual place. */
const unusualPlaces: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  '@bufbuild/protobuf': { 'dist/esm/index.js': firstComment, 'dist/esm/wire/varint.js': firstComment },
  'classic-level': { 'deps/leveldb/*/LICENSE': wholeFile, 'deps/snappy/*/COPYING': wholeFile },
  llhttp: { 'README.md': /^This software is licensed[^]*?IN THE SOFTWARE\./m },
  protobufjs: { 'google/LICENSE': wholeFile },
};

/** @throws Error if a notice is missing */
export function noticesOf(library: Library): readonly string[] {
  const embedded = (embeddedPackages[library.name] ?? []).flatMap((name) => [
    `${library.name} contains code of ${name}:`,
    ...noticesOf({ name, folder: installedFolder(name, library) }),
  ]);
  return [...ownNotices(library), ...embedded];
}

function ownNotices({ name, folder }: Library): readonly string[] {
  const filesOf = (pattern: string): string[] => globSync(pattern, { cwd: folder }).sort();
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  const usual = filesOf('{LICEN[CS]E,licen[cs]e,NOTICE,CopyrightNotice}*').map((file) => read(file).trim());
  const unusual = Object.entries(unusualPlaces[name] ?? {}).map(([pattern, part]) => {
    const [file] = filesOf(pattern);
    const text = file === undefined ? '' : (part.exec(read(file))?.[0] ?? '');
    if (!text.includes('Copyright')) {
      throw new Error(`${name} has no notice in ${pattern}; correct its entry in ${basename(import.meta.filename)}`);
    }
    return `${file}:\n\n${text.trim()}`;
  });
  const texts = [...usual, ...unusual].filter((text) => text !== '');
  if (texts.length === 0) throw new Error(`${name} has no license text in ${folder}, so it cannot be bundled`);
  return texts;
}

/** Searches as Node does for an import of the library, but also finds a package that exports no `package.json`. */
function installedFolder(name: string, { name: embedder, folder }: Library): string {
  const real = realpathSync(folder);
  const parents = createRequire(join(real, 'package.json')).resolve.paths(name) ?? [];
  const above = parents.filter((parent) => real.startsWith(dirname(parent))); // NODE_PATH may have another version
  const found = above.map((parent) => join(parent, name)).find((path) => existsSync(path));
  if (found !== undefined) return found;
  throw new Error(`${embedder} contains code of ${name}, whose notice needs that package installed; run pnpm install`);
}
