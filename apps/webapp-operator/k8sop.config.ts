// The settings of k8sop deploy, manifests, plan, migrate and uninstall. Commit this file, and keep secret values out of it.
import { defineConfig } from '@k8sop/cli';

export default defineConfig({
  operator: 'src/operator.ts',
  // Replace this with a repository that you may push to, and that the cluster can pull from.
  image: 'registry.example.com/webapp-operator',
  // resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '1Gi' } },
  // With --target NAME, a target overrides the settings above, and acts only on its context.
  // targets: {
  //   staging: { context: 'staging', env: { K8SOP_LOG_LEVEL: 'debug' } },
  //   production: { context: 'production', replicas: 3 },
  // },
});
