/** The harness's operator with timeouts from the environment, in ms: `ELECTION_TIMEOUT_MS` and a fifth of it as the heartbeat. */
import { Deployment, Service } from '@k8sop/builders';
import { Operator } from '@k8sop/operator';
import { WebApp } from '@k8sop/app-ha-webapp-operator/src/web-app.ts';
import { stageElection } from '../e2e/harness/stage-election.ts';
import { reconcile } from '../e2e/harness/webapp-operator.ts';

const electionTimeoutMs = Number(process.env['ELECTION_TIMEOUT_MS']);

await Operator.for(WebApp)
  .reconcile(reconcile)
  .owns(Deployment, Service)
  .withLeaderElection(stageElection.electionTimeout(`${electionTimeoutMs}ms`).heartbeat(`${electionTimeoutMs / 5}ms`))
  .run();
