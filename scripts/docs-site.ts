/**
 * `npm run docs [-- --serve]`: builds the documentation site into `docs/site/dist` from the repository's Markdown and docstrings, and
 * fails on a dead link. `--serve` then serves it on loopback. The site loads nothing from another host.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, extname, join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { mapLinks } from './markdown.ts';
import { root, runQuietly } from './packages.ts';

interface Link {
  readonly text: string;
  readonly link: string;
}

/** What users import → its source. */
const entries = {
  k8sop: 'operator/src/index.ts',
  'k8sop/testing': 'operator/src/testing/index.ts',
  'k8sop/builders': 'builders/src/index.ts',
  'k8sop/builders/crd': 'builders/src/crd/index.ts',
  'k8sop/apiserver': 'apiserver/src/index.ts',
  'k8sop/runtime': 'runtime/src/index.ts',
  'k8sop/raft-core': 'raft-core/src/index.ts',
  'k8sop/raft-core/testing': 'raft-core/src/testing/index.ts',
  'k8sop/raft-grpc': 'raft-grpc/src/index.ts',
  'k8sop/raft-level': 'raft-level/src/index.ts',
  'k8sop/discovery-dns': 'discovery-dns/src/index.ts',
};

const site = join(root, 'docs/site');
const [pages, dist] = [join(site, 'pages'), join(site, 'dist')];
const { values } = parseArgs({ options: { serve: { type: 'boolean' } } });

runQuietly(site, 'pnpm', 'install', '--frozen-lockfile');
rmSync(pages, { recursive: true, force: true });
writeManual();
writeApiReference();
write('sidebar.json', JSON.stringify({ '/api/': apiSidebar(), '/': manualSidebar() }));
runQuietly(site, 'node_modules/.bin/vitepress', 'build');
const problems = deadLinks();
for (const problem of problems) console.error(problem);
console.log(
  `docs: ${globSync('**/*.html', { cwd: dist }).length} pages in docs/site/dist, ${problems.length} dead links`,
);
if (problems.length > 0) process.exitCode = 1;
else if (values.serve)
  spawnSync('node_modules/.bin/vite', ['preview', '--host', '127.0.0.1'], { cwd: site, stdio: 'inherit' });
else console.log('npm run docs -- --serve also serves them');

/** The README and everything that it leads to, with a page for each linked source file and folder. */
function writeManual(): void {
  const linked = new Set(['README.md', ...globSync('docs/**/*.md', { cwd: root, exclude: ['docs/site/**'] })]);
  for (const file of linked) {
    const page = pageOf(file);
    const markdown = mapLinks(markdownOf(file), ({ text, path, hash }) => {
      const target = withReadme(join(isFolder(file) ? file : dirname(file), path));
      linked.add(target);
      return `[${text}](/${pageOf(target)}${hash})`;
    });
    write(page, markdown);
  }
}

function markdownOf(path: string): string {
  if (isFolder(path)) {
    const tracked = runQuietly(join(root, path), 'git', 'ls-tree', '--name-only', 'HEAD').trim().split('\n');
    const lines = tracked.map((name) => {
      const file = withReadme(join(path, name));
      return file.endsWith('.md') ? `- [${titleOf(file)}](${name})` : `- \`${name}\``;
    });
    return `# ${path}\n\n${lines.join('\n')}\n`;
  }
  const text = readFileSync(join(root, path), 'utf8');
  if (path.endsWith('.md')) return text;
  const language = ['.ts', '.json', '.yaml', '.proto', '.sh'].includes(extname(path)) ? extname(path).slice(1) : 'txt';
  return `---\nsearch: false\naside: false\n---\n# ${basename(path)}\n\n\`${path}\`\n\n\`\`\`\`\`${language}\n${text}\`\`\`\`\`\n`;
}

function pageOf(path: string): string {
  if (isFolder(path)) return join(path, 'index.md');
  return path.endsWith('.md') ? path.replace(/README\.md$/, 'index.md') : `${path.replaceAll('.', '-')}.md`;
}

function withReadme(path: string): string {
  return existsSync(join(root, path, 'README.md')) ? join(path, 'README.md') : path.replace(/\/$/, '');
}

function isFolder(path: string): boolean {
  return statSync(join(root, path)).isDirectory();
}

function titleOf(file: string): string {
  return /^# (.*)$/m.exec(readFileSync(join(root, file), 'utf8'))?.[1]?.replaceAll('`', '') ?? file;
}

/** Each table of the README that begins its rows with links is a section. */
function manualSidebar(): object[] {
  const tables =
    readFileSync(join(root, 'README.md'), 'utf8')
      .split(/^## Manual$/m)[1]
      ?.match(/(^\|.*\n)+/gm) ?? [];
  const sections = tables.map((table) => {
    const [head = '', ...cells] = table.split('\n').map((row) => row.split('|')[1]?.trim() ?? '');
    const items: Link[] = [];
    mapLinks(cells.join('\n'), ({ text, path }) => {
      items.push({ text: text.replaceAll('`', ''), link: `/${pageOf(withReadme(path))}` });
      return '';
    });
    return { text: head, collapsed: false, items };
  });
  const contributing = ['ARCHITECTURE.md', 'CONTRIBUTING.md'].map((file) => ({
    text: titleOf(file),
    link: `/${file}`,
  }));
  return [
    ...sections,
    { text: 'Project', collapsed: false, items: [...contributing, { text: 'Decisions', link: '/docs/adr/' }] },
  ];
}

function writeApiReference(): void {
  const modules = Object.entries(entries).map(([name, source]) => {
    const file = `.entries/${name}.ts`;
    const from = relative(dirname(join(pages, file)), join(root, 'packages', source));
    write(file, `/** @module ${name} */\nexport * from '${from}';\n`);
    return join(pages, file);
  });
  const compilerOptions = { typeRoots: [join(root, 'node_modules/@types')] };
  write(
    '.entries/tsconfig.json',
    JSON.stringify({ extends: join(root, 'tsconfig.base.json'), compilerOptions, files: modules }),
  );
  const tsconfig = join(pages, '.entries/tsconfig.json');
  runQuietly(site, 'node_modules/.bin/typedoc', '--tsconfig', tsconfig, '--out', join(pages, 'api'), ...modules);
  rmSync(join(pages, '.entries'), { recursive: true });
}

/** Classes, functions and constants; each entry's own page lists its types, too. */
function apiSidebar(): object[] {
  return Object.keys(entries).map((name) => {
    const files = ['classes', 'functions', 'variables'].flatMap((folder) =>
      globSync(`api/${name}/${folder}/*.md`, { cwd: pages }),
    );
    const items = files.map((file): Link => ({ text: basename(file, '.md'), link: `/${file}` }));
    return {
      text: name,
      link: `/api/${name}/`,
      collapsed: true,
      items: items.sort((a, b) => a.text.localeCompare(b.text)),
    };
  });
}

/** The generator checks neither anchors nor the sidebar, so this reads the built pages. */
function deadLinks(): string[] {
  const html = new Map(
    globSync('**/*.html', { cwd: dist }).map((file) => [`/${file}`, readFileSync(join(dist, file), 'utf8')]),
  );
  const dead = [...html].flatMap(([page, text]) =>
    [...text.matchAll(/<a [^>]*?href="([^"]*)"/g)].flatMap(([, href = '']) => {
      const { protocol, pathname, hash } = new URL(href, `file://${page}`);
      if (protocol !== 'file:' || page === '/404.html') return [];
      const target = html.get(decodeURIComponent(pathname).replace(/\/$/, '/index.html'));
      const isAlive =
        hash === '' ? target !== undefined : target?.includes(` id="${decodeURIComponent(hash.slice(1))}"`);
      return isAlive ? [] : [`${page}: dead link to ${href}`];
    }),
  );
  return [...new Set(dead)];
}

function write(page: string, text: string): void {
  mkdirSync(dirname(join(pages, page)), { recursive: true });
  writeFileSync(join(pages, page), text);
}
