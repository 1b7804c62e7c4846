import { Deployment, Service } from '@k8sop/builders';
import { Operator, RaftConfig } from '@k8sop/operator';
import { operatorName, peerServiceName } from './names.ts';
import { reconcile, WebApp } from './web-app.ts';

export const operator = new Operator(WebApp)
  .reconcile(reconcile)
  .owns(Deployment, Service)
  .adoptExisting(false)
  .withLeaderElection(new RaftConfig(operatorName).serviceName(peerServiceName).certificates('managed'));
