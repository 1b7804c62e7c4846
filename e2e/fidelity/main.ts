/**
 * `npm run lab -- fidelity`: sends the same requests to the embedded API server and to a real control plane that it starts on loopback,
 * and prints every field in which the responses differ. Exit codes: 0 no difference, 1 differences, 2 no control plane.
 */
import { ControlPlane } from '../harness/control-plane.ts';
import { endOfExperiment } from '../harness/end-of-experiment.ts';
import { compareServers } from './compare.ts';
import { requests } from './requests.ts';

const interrupted = endOfExperiment(() => process.exit(130));
const signal = AbortSignal.any([interrupted, AbortSignal.timeout(5 * 60_000)]);

await using plane = await ControlPlane.start(signal).catch((error: Error) => {
  console.error(`fidelity: ${error.message}`);
  process.exit(2);
});
const differences = Map.groupBy(await compareServers(plane.access, requests, signal), ({ request }) => request);
for (const [request, fields] of differences) {
  console.log(request);
  for (const { field, embedded, real } of fields) {
    console.log(`  ${field}\n    embedded: ${embedded}\n    real:     ${real}`);
  }
}
for (const { title, known } of requests) {
  if (known !== undefined) console.log(`not compared in "${title}": ${known.reason}`);
}
console.log(`${requests.length - differences.size} of ${requests.length} responses are otherwise the same`);
process.exitCode = differences.size === 0 ? 0 : 1;
