/** The size of `ctx.replicated`, and the memory that a replica needs for it. The manual states the same rule. */

export interface MapSize {
  /** Keys and values together. */
  readonly bytes: number;
  readonly keys: number;
}

const bytesPerMib = 1024 * 1024;
/** Keys and values together, on every replica: 256 MiB. */
export const defaultMaxBytes: number = 256 * bytesPerMib;
/** The process, and the entries and garbage of writes at full speed. */
const baseBytes = 350 * bytesPerMib;
const bytesPerKey = 1024;
/** A map below this does not cause the base, so a small operator may have a lower limit. */
const smallMapBytes = 16 * bytesPerMib;

/** Why a replica with this map needs more than `share` of its container's memory limit, if it does. 0 means no limit. */
export function memoryShortage({ bytes, keys }: MapSize, limitBytes: number, share: number): string | undefined {
  const mapBytes = bytes + keys * bytesPerKey;
  const neededBytes = baseBytes + mapBytes;
  if (limitBytes === 0 || mapBytes < smallMapBytes || neededBytes <= limitBytes * share) return undefined;
  return `${sizeText({ bytes, keys })} need ${mibOf(neededBytes)} MiB of memory plus the caches, and the limit is ${mibOf(limitBytes)} MiB`;
}

/** `12 keys with 340 B`. */
export function sizeText({ bytes, keys }: MapSize): string {
  return `${keys} ${keys === 1 ? 'key' : 'keys'} with ${bytes < bytesPerMib ? `${bytes} B` : `${mibOf(bytes)} MiB`}`;
}

function mibOf(bytes: number): number {
  return Math.round(bytes / bytesPerMib);
}
