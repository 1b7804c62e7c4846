/** The operator's manifests as code, for a pipeline that applies them itself. `k8sop deploy` does not read this file. */
import type { Manifests } from '@k8sop/builders';
import { operator } from './operator.ts';

export const stack: Manifests = await operator.manifests({
  replicas: 3,
  image: 'registry.example.com/ha-webapp-operator:1.0.0',
});
