/** The documentation site. `scripts/docs/docs-site.ts` writes its pages, and then builds it. */
import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitepress';
import { anchorOf } from '../../../scripts/docs/markdown.ts';

const sidebar = JSON.parse(readFileSync(new URL('../pages/sidebar.json', import.meta.url), 'utf8'));

export default defineConfig({
  title: 'k8sop',
  description: 'Write Kubernetes operators in TypeScript, and run them highly available.',
  srcDir: 'pages',
  outDir: 'dist',
  metaChunk: true,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    anchor: { slugify: anchorOf },
    attrs: { disable: true },
    config(markdown) {
      // Helm templates and alert texts contain braces, which Vue would evaluate.
      const render = markdown.renderer.render.bind(markdown.renderer);
      markdown.renderer.render = (...args) => render(...args).replaceAll('{{', '{&#123;');
    },
  },
  themeConfig: {
    nav: [
      { text: 'Guide', link: '/docs/guide/first-operator', activeMatch: '^/docs/' },
      { text: 'API', link: '/api/', activeMatch: '^/api/' },
      { text: 'Changelog', link: '/CHANGELOG' },
    ],
    sidebar,
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: { searchOptions: { boostDocument: (id) => (id.startsWith('/docs/') ? 3 : 1) } },
      },
    },
  },
});
