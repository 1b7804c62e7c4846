/**
 * Memory for encoded entries and their keys. It is not Node's shared pool: there, each small Buffer that the application keeps would retain the
 * entries beside it.
 */
const slabBytes = 64 * 1024;
let slab = Buffer.alloc(0);
let usedBytes = 0;

/** The caller must overwrite each byte. */
export function allocate(sizeBytes: number): Buffer {
  if (sizeBytes > slabBytes / 2) return Buffer.allocUnsafeSlow(sizeBytes);
  if (usedBytes + sizeBytes > slab.byteLength) {
    slab = Buffer.allocUnsafeSlow(slabBytes);
    usedBytes = 0;
  }
  usedBytes += sizeBytes;
  return slab.subarray(usedBytes - sizeBytes, usedBytes);
}
