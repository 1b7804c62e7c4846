/** The license texts of the libraries that esbuild put into a bundle. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** `inputs` is that of esbuild's metafile, with paths relative to `cwd`. */
export function bundledLicenses(cwd: string, { inputs }: { readonly inputs: object }): string {
  const folders = Object.keys(inputs).flatMap((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []);
  const notices = [...new Set(folders)].sort().flatMap((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(join(cwd, folder, 'package.json'), 'utf8'));
    const texts = globSync('{LICEN[CS]E,licen[cs]e,NOTICE}*', { cwd: join(cwd, folder) }).sort();
    return [
      `${name} ${version} (${license})`,
      ...texts.map((file) => readFileSync(join(cwd, folder, file), 'utf8').trim()),
    ];
  });
  return `${notices.join('\n\n')}\n`;
}
