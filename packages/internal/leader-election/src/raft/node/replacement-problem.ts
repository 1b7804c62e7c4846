/**
 * May a storage that asks to join replace the silent member of its ordinal? Pure.
 *
 * That member may only be restarting, and the request may come from the machine that it has replaced. A list of peers decides which
 * machine has the ordinal. With DNS discovery each pod reports its own address, so only an empty storage is known to be no old disk.
 */

export interface ReplacementFacts {
  /** Of the storage that asks. */
  readonly uuid: string;
  /** The response to Identify at the leader's address for that ordinal, if any. */
  readonly response: { readonly hello: { readonly uuid: string }; readonly empty: boolean } | undefined;
  readonly hasListedPeers: boolean;
}

/** The reason to reject the request, worded for the node that asks. */
export function replacementProblem({ uuid, response, hasListedPeers }: ReplacementFacts): string | undefined {
  const advice = 'If this machine was replaced, stop it. If it is the replacement';
  if (response?.hello.uuid !== uuid) {
    return `the leader does not reach this node at that member's address. ${advice}, check that the other nodes have its address, and can connect to its port`;
  }
  if (hasListedPeers || response.empty) return undefined;
  return `this node has an older data directory. ${advice}, move that directory aside, and start the node on an empty one`;
}
