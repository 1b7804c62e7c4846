/**
 * Gives each WebApp a port that no other WebApp has. The replicas keep a table from each port to the uid of its owner.
 *
 * One write to the table decides a claim, so a retry after a crash finds the same port. After a restore, the table can be older
 * than the WebApps. A port in a status therefore wins over the table, and the port of a WebApp that is gone counts as free.
 */
import { type HandlerContext, ReplicatedStore } from '@k8sop/operator';
import { WebApp } from './web-app.ts';

type WebAppContext = HandlerContext<typeof WebApp>;

const firstPort = 20_000;
const lastPort = 29_999; // list() returns at most 10,000 entries

/** Returns the port of this WebApp. Write it to the status before anything uses it. */
export async function claimPort(ctx: WebAppContext): Promise<number> {
  const port = ctx.resource.status?.port ?? (await allocatePort(ctx));
  await ownersOf(ctx).update(`${port}`, () => ctx.resource.metadata.uid); // writes only if a restore has lost the claim
  return port;
}

/** Searches the table, because a crash may have kept the port out of the status. */
export async function releasePort(ctx: WebAppContext): Promise<void> {
  const owners = ownersOf(ctx);
  for (const [port, owner] of await owners.list()) {
    if (owner === ctx.resource.metadata.uid) await owners.delete(port);
  }
}

/** Finds an earlier claim of this WebApp, or else claims the lowest free port. */
async function allocatePort(ctx: WebAppContext): Promise<number> {
  const { uid } = ctx.resource.metadata;
  const owners = ownersOf(ctx);
  const table = await owners.list();
  // Read after the table, and not from the cache, so that an owner that is missing here was certainly deleted.
  const apps = await ctx.list(WebApp, { allNamespaces: true, from: 'live' });
  const portByUid = new Map(apps.map(({ metadata, status }) => [metadata.uid, status?.port]));
  const reportedPorts = new Set(portByUid.values());

  const ownClaims = [...table].filter(([, owner]) => owner === uid).map(([port]) => Number(port));
  const earlierPort = portByUid.get(uid) ?? ownClaims.find((port) => !reportedPorts.has(port));
  if (earlierPort !== undefined) return earlierPort;

  for (let port = firstPort; port <= lastPort; port++) {
    const listedOwner = table.get(`${port}`);
    if (reportedPorts.has(port) || (listedOwner !== undefined && portByUid.has(listedOwner))) continue;
    // A concurrent reconcile may have claimed the port since the list.
    const owner = await owners.update(`${port}`, (current) => (current === listedOwner ? uid : current));
    if (owner === uid) return port;
  }
  throw new Error(`all ports from ${firstPort} to ${lastPort} are in use; delete a WebApp`);
}

function ownersOf(ctx: WebAppContext): ReplicatedStore<string> {
  return new ReplicatedStore(ctx, 'ports');
}
