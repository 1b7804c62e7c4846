/** The replicated map of an operator's node, whichever thread it runs in. Reads are linearizable. */
import type { KvListing } from './kv-listing.ts';

export interface MapApi {
  /** May take over the command's buffer, so the caller must not read it afterwards. */
  propose(command: Uint8Array): Promise<Uint8Array>;
  read(key: string): Promise<Uint8Array | undefined>;
  list(prefix: string): Promise<KvListing>;
}
