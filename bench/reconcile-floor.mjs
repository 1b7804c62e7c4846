/**
 * Part of the bench `reconcile`: the least that any operator on Node has to do. It lists and watches the three kinds, keeps what it has
 * parsed, and writes what is absent. It compares nothing, and exits at the first error.
 */
import { Agent, request } from 'node:https';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';

const { url, ca, token } = JSON.parse(process.env.ACCESS);
const agent = new Agent({ ca, keepAlive: true });
const requests = { list: 0, watch: 0, patch: 0 };

async function send(verb, path, type = 'json', body) {
  requests[verb]++;
  const headers = { authorization: `Bearer ${token}`, 'content-type': `application/${type}` };
  const options = { method: verb === 'patch' ? 'PATCH' : 'GET', agent, headers };
  const encoded = JSON.stringify(body)?.replace(/^\{/, '{\n'); // as the operator does, for the server's YAML parser
  const response = await new Promise((resolve) => request(url + path, options, resolve).end(encoded));
  if (response.statusCode >= 400) throw new Error(`${verb} ${path}: ${response.statusCode}`);
  return verb === 'watch' ? response : json(response);
}

async function informer(prefix, plural) {
  const path = `${prefix}/namespaces/default/${plural}`;
  const objects = new Map();
  const keep = (object) => objects.set(object.metadata.name, object);
  const list = await send('list', path);
  for (const item of list.items) keep(item);
  const events = await send('watch', `${path}?watch=true&resourceVersion=${list.metadata.resourceVersion}`);
  createInterface(events).on('line', (line) => keep(JSON.parse(line).object));
  return { path, objects };
}

const [webApps, deployments, services] = await Promise.all([
  informer('/apis/example.com/v1', 'webapps'),
  informer('/apis/apps/v1', 'deployments'),
  informer('/api/v1', 'services'),
]);

async function createIfAbsent({ path, objects }, manifest) {
  const { name } = manifest.metadata;
  const query = 'fieldManager=floor&fieldValidation=Ignore';
  if (!objects.has(name)) await send('patch', `${path}/${name}?${query}`, 'apply-patch+yaml', manifest);
}

async function reconcile({ apiVersion, kind, metadata: { name, uid, finalizers }, spec: { image, replicas } }) {
  if (finalizers === undefined)
    await send('patch', `${webApps.path}/${name}`, 'merge-patch+json', {
      metadata: { finalizers: ['example.com/floor'] },
    });
  const labels = { app: name };
  const owner = { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true };
  const metadata = { name, labels, ownerReferences: [owner] };
  const containers = [{ name: 'app', image, ports: [{ containerPort: 80 }] }];
  const workload = {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  };
  await createIfAbsent(deployments, { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: workload });
  const service = { selector: labels, ports: [{ port: 80, targetPort: 80 }] };
  await createIfAbsent(services, { apiVersion: 'v1', kind: 'Service', metadata, spec: service });
}

const queue = [...webApps.objects.values()];
async function work() {
  while (queue.length > 0) await reconcile(queue.pop());
}

process.on('message', () => process.exit(0));
await Promise.all(Array.from({ length: Number(process.env.CONCURRENCY) }, work));
const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
process.send({ type: 'done', cpuUs: userCPUTime + systemCPUTime, peakRssMb: maxRSS / 1024, requests });
