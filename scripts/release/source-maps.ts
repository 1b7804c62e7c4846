/** Edits to the source maps that esbuild writes. */
import { readFileSync, writeFileSync } from 'node:fs';

interface SourceMap {
  readonly sources: readonly string[];
  readonly sourcesContent?: readonly (string | null)[];
  readonly ignoreList?: readonly number[];
  readonly mappings: string;
}

export function editSourceMap(file: string, edit: (map: SourceMap) => SourceMap): void {
  writeFileSync(file, JSON.stringify(edit(JSON.parse(readFileSync(file, 'utf8')))));
}

/** The map of a file that got one more line before its code. */
export function oneLineLower(map: SourceMap): SourceMap {
  return { ...map, mappings: `;${map.mappings}` };
}

/** A library's frames keep their file and line. Its code is left out to save space, and debuggers step over it. */
export function withoutLibrarySources(map: SourceMap): SourceMap {
  const isLibrary = map.sources.map((source) => source.includes('node_modules/'));
  return {
    ...map,
    sourcesContent: (map.sourcesContent ?? []).map((content, index) => (isLibrary[index] ? null : content)),
    ignoreList: [...isLibrary.keys()].filter((index) => isLibrary[index]),
  };
}
