/** The samples use the `@k8sop/*` packages. These functions convert their files for a project on the all-in-one package `k8sop`. */

/** Converts a file of a project, by its path in the project. */
export function onAllInOne(file: string, text: string): string {
  // The package k8sop refers to Node's types itself.
  if (file === 'tsconfig.json') return text.replace(/^ *"types": \["node"\],\n/m, '');
  return withManualOfAllInOne(text)
    .replaceAll(/from '@k8sop\/(?:cli|operator)(\/testing)?'/g, "from 'k8sop$1'")
    .replaceAll("from '@k8sop/", "from 'k8sop/");
}

/** Makes the paths of the manual lead to the copy in `k8sop`. */
export function withManualOfAllInOne(text: string): string {
  return text.replaceAll(/node_modules\/@k8sop\/[\w*-]+\/docs/g, 'node_modules/k8sop/docs');
}
