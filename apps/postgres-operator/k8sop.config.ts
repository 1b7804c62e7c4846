// The settings of k8sop deploy, manifests, plan, migrate and uninstall. Commit this file, and keep secret values out of it.
import { defineConfig } from '@k8sop/cli';

export default defineConfig({
  operator: 'src/operator.ts',
  // Replace this with a repository that you may push to, and that the cluster can pull from.
  image: 'registry.example.com/postgres-operator',
  env: { PGDATABASE: 'postgres', PGSSLMODE: 'verify-full' },
  // INSTALLATION, PGHOST, PGUSER and PGPASSWORD, which each cluster has for itself.
  envFrom: [{ secretRef: { name: 'postgres-server' } }],
});
