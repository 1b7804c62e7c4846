/** The version of the real control planes. `K8SOP_TEST_KUBERNETES=1.30.3` selects it for every test, model and benchmark. */

/** The selected version. Undefined stands for the programs on the PATH, which tests take for the newest version. */
export function selectedKubernetes(env: Partial<NodeJS.ProcessEnv> = process.env): string | undefined {
  const version = env['K8SOP_TEST_KUBERNETES'] ?? '';
  if (version === '') return undefined;
  if (/^1\.\d+\.\d+$/.test(version)) return version;
  throw new Error(`K8SOP_TEST_KUBERNETES=${version} is not a full version; write it as 1.30.3`);
}

/** For leaving out what a version is not promised to support, as in `it.skipIf(isKubernetesBefore('1.30'))`. */
export function isKubernetesBefore(minor: `1.${number}`, version = selectedKubernetes()): boolean {
  return version !== undefined && Number(version.split('.')[1]) < Number(minor.split('.')[1]);
}
