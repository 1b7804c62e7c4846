/** How `changeset version` writes a note: without a commit's hash, and without lines for dependencies, which all share one version. */
export default {
  getReleaseLine: async ({ summary }) => `- ${summary.trim().replaceAll('\n', '\n  ')}`,
  getDependencyReleaseLine: async () => '',
};
