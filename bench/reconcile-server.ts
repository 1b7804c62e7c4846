/**
 * Part of the bench `reconcile`: the embedded API server, or with the argument `control-plane` a real one, without controllers. Sends its
 * parent the address, the credentials and the process ids.
 */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { startApiServer } from '@k8sop/apiserver';
import { ControlPlane } from '../e2e/harness/control-plane.ts';

const disconnected = once(process, 'disconnect');
if (process.argv[2] === 'control-plane') {
  await using plane = await ControlPlane.start(AbortSignal.timeout(120_000), { controllers: false });
  process.send?.({ ...plane.access, kubeconfig: await readFile(plane.kubeconfig, 'utf8'), pids: plane.pids });
  await disconnected;
} else {
  const api = await startApiServer({ controllers: 'none', traceSize: 0 });
  process.send?.({ url: api.url, ca: api.ca, token: api.token(), kubeconfig: api.kubeconfig(), pids: [process.pid] });
  await disconnected;
}
process.exit(0);
