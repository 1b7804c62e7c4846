/**
 * Leaves out of undici what a client of HTTP/1.1 with bodies of text never runs, and an operator would keep in memory.
 *
 * Measured on undici 8.12.4 and Node 24, by bundling the runtime's `parts/` with and without this plugin: `undici.js` shrinks from 486 to
 * 186 kB, and `client-node.js` from 1,278 to 545 kB. A process that has just imported `undici.js` keeps 1.2 MB less heap, and has 8 MB
 * less resident memory (medians of seven runs).
 */
import type { Plugin } from 'esbuild';

/** Module → what stands in its place. */
const replaced: readonly (readonly [RegExp, string])[] = [
  [/undici.lib.dispatcher.client-h2\.js$/, 'module.exports = undefined'],
  [/undici.lib.web.(fetch|webidl)\b/, 'module.exports = undefined'],
  // The parser is there twice. This one does not compile, so undici takes the other, which runs on each processor and is as fast.
  [/undici.lib.llhttp.llhttp_simd-wasm\.js$/, 'module.exports = new Uint8Array()'],
];

export const lessOfUndici: Plugin = {
  name: 'less of undici',
  setup(build) {
    // undici drops its experimental parser where this is defined, as in Node.
    build.initialOptions.define = { ...build.initialOptions.define, esbuildDetection: 'true' };
    // client-node only supplies tokens. It imports the whole of undici for connections, which would fail without the modules above.
    build.onResolve({ filter: /^undici$/ }, ({ importer }) =>
      /@kubernetes.client-node/.test(importer) ? { path: 'undici', namespace: 'unused' } : undefined,
    );
    build.onLoad({ filter: /^/, namespace: 'unused' }, () => ({ contents: 'module.exports = {}' }));
    for (const [filter, contents] of replaced) build.onLoad({ filter }, () => ({ contents }));
  },
};
