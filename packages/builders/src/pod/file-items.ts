/** Which keys of a ConfigMap or Secret are files. */
import type { V1KeyToPath } from '../gen/core/v1.ts';

/** The keys to mount as files: `{key: path}`. Other keys are left out. */
export type FileItems = Readonly<Record<string, string>>;

/** The API's form of the keys to mount. */
export function itemsOf(items: FileItems): V1KeyToPath[] {
  return Object.entries(items).map(([key, path]) => ({ key, path }));
}
