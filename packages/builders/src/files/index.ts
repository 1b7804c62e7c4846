/** Entry `@k8sop/builders/internal/files`: how k8sop's own packages read manifests, kubeconfigs and snapshots, and find installed packages. */
export { FileError } from './file-error.ts';
export { maxFileMebibytes, readText } from './file-text.ts';
export { packageFolder } from './package-folder.ts';
export { maxFileNesting, parseYaml } from './parse-yaml.ts';
