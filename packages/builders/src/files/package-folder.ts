/** Finds an installed package, also one that does not export its `package.json`. */
import nodeModule, { createRequire } from 'node:module';
import { dirname } from 'node:path';

interface PnpApi {
  resolveToUnqualified(name: string, from: string): string;
}

/** The folder of the package that the file `from` would import. @throws Error if there is none */
export function packageFolder(name: string, from: string): string {
  // Node's own search does not know Yarn's Plug'n'Play.
  if (process.versions['pnp'] !== undefined)
    return (createRequire(from)('pnpapi') as PnpApi).resolveToUnqualified(name, from);
  return dirname(nodeModule.findPackageJSON(name, from) ?? '');
}
