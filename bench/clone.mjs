/** The package of a clone, as its users install it. JavaScript, because operators that are measured load it as users do. */
import { existsSync } from 'node:fs';

/** What `k8sop` and `k8sop/builders` export, or in clones from before that package, the separate ones. */
export async function load(clone) {
  const files = existsSync(`${clone}/dist/index.js`)
    ? [`${clone}/dist/index.js`, `${clone}/dist/builders.js`]
    : [`${clone}/packages/operator/dist/index.js`, `${clone}/packages/builders/dist/index.js`, 'typebox'];
  return Object.assign({}, ...(await Promise.all(files.map((file) => import(file)))));
}
