/** A replica of the sample without its managed certificates, so that each experiment chooses plaintext or its own certificates. */
import { operatorName, peerServiceName } from '@k8sop/app-ha-webapp-operator/src/names.ts';
import { operator } from '@k8sop/app-ha-webapp-operator/src/operator.ts';
import { RaftConfig } from '@k8sop/operator';

await operator.withLeaderElection(new RaftConfig(operatorName).serviceName(peerServiceName)).run();
