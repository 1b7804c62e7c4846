/** The result of a `list` on the replicated map. It is bounded, because copying it to the main thread delays heartbeats. */

export const maxListedEntries = 10_000;
/** Keys and values together. */
export const maxListedBytes: number = 16 * 1024 * 1024;

/** Ordered by key. */
export type KvListing = readonly (readonly [key: string, value: Uint8Array])[] | 'tooLarge';
