/** Packs one package as it is published. */
import { join } from 'node:path';
import { type Package, packedName, runQuietly } from '../packages.ts';
import { addManual } from './packed-manual.ts';

/** Packs a built package into `destination`, and returns the file's path. */
export function packPackage(one: Package, destination: string): string {
  runQuietly(one.folder, 'pnpm', 'pack', '--pack-destination', destination);
  const file = join(destination, packedName(one));
  addManual(file, one);
  return file;
}
