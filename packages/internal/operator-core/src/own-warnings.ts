/** This package's warnings to authors, from which `npm run fix` writes their reference. Names are API, and messages are not. */

export type WarningName =
  // Builders and declarations
  'K8SOP_NO_CHILDREN'; // `k8sop manifests` or `k8sop deploy` did not check the sources, and found no controller that declares another kind, so the role allows no children: add `.owns()`, or set `NODE_OPTIONS=--disable-warning=K8SOP_NO_CHILDREN` in `env` of `k8sop.config.ts`

/** Correct, ordinary programs meet these cases. @public for the generator of the reference, which marks them */
export const failsNoTest: readonly WarningName[] = [
  'K8SOP_NO_CHILDREN', // an operator may write only its own kind, or a system outside the cluster
];
