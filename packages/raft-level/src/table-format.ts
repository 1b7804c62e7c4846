/** The parts of LevelDB's tables (`*.ldb`), without compression, as its `doc/table_format.md` describes them. Pure. */

/** The content of a block. A type byte and a checksum follow it. */
export interface Block {
  readonly start: number;
  readonly end: number;
}

export interface TableRecord {
  readonly key: Buffer;
  readonly value: Buffer;
}

const footerBytes = 48;
const magic = 0xdb4775248b80fb57n;
const trailerBytes = 5;
const crcOfByte = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  return crc;
});

export function hasFooter(table: Buffer): boolean {
  return table.length >= footerBytes && table.readBigUInt64LE(table.length - 8) === magic;
}

/** The two blocks whose records point to all others. One is undefined if it lies outside the table. */
export function indexesOf(table: Buffer): Record<'ofFilters' | 'ofData', Block | undefined> {
  const footer = new Cursor(table.subarray(-footerBytes));
  return { ofFilters: nextBlock(table, footer), ofData: nextBlock(table, footer) };
}

/** The block to which the record of an index points. Undefined if it lies outside the table. */
export function blockOf(table: Buffer, { value }: TableRecord): Block | undefined {
  return nextBlock(table, new Cursor(value));
}

export function isIntact(table: Buffer, block: Block): boolean {
  return checksumOf(table, block) === table.readUInt32LE(block.end + 1);
}

/** The store turns compression off, but LevelDB's repair does not. */
export function isCompressed(table: Buffer, { end }: Block): boolean {
  return table[end] !== 0;
}

/** Undefined if the block is malformed. The records share no memory with the table. */
export function readRecords(table: Buffer, { start, end }: Block): TableRecord[] | undefined {
  if (end - start < 4) return undefined;
  const recordsEnd = end - 4 - 4 * table.readUInt32LE(end - 4); // the restart points and their count come last
  if (recordsEnd < start) return undefined;
  const cursor = new Cursor(Buffer.from(table.subarray(start, recordsEnd)));
  const records: TableRecord[] = [];
  for (let key = Buffer.alloc(0); cursor.remainingBytes > 0; ) {
    const [sharedBytes, ownBytes, valueBytes] = [cursor.varint(), cursor.varint(), cursor.varint()];
    if (sharedBytes > key.length || !(ownBytes + valueBytes <= cursor.remainingBytes)) return undefined;
    key = Buffer.concat([key.subarray(0, sharedBytes), cursor.take(ownBytes)]);
    records.push({ key, value: cursor.take(valueBytes) });
  }
  return records;
}

/** Replaces the content of a block, which keeps its size. False: the records do not fit, and nothing is changed. */
export function writeRecords(table: Buffer, block: Block, records: readonly TableRecord[]): boolean {
  const encoded = Buffer.concat(
    records.flatMap(({ key, value }, at) => {
      const previous = records[at - 1]?.key;
      let shared = 0;
      while (shared < key.length && key[shared] === previous?.[shared]) shared++;
      return [varints(shared, key.length - shared, value.length), key.subarray(shared), value];
    }),
  );
  const spareBytes = block.end - block.start - encoded.length - 4;
  if (spareBytes < 4) return false;
  // Restart points of 4 bytes, which all name the first record, fill the block. That record's first varint takes the odd bytes.
  const oddBytes = spareBytes % 4;
  table.fill(0, block.start, block.end).fill(0x80, block.start, block.start + oddBytes);
  encoded.copy(table, block.start + oddBytes);
  table.writeUInt32LE((spareBytes - oddBytes) / 4, block.end - 4);
  table[block.end] = 0; // uncompressed
  table.writeUInt32LE(checksumOf(table, block), block.end + 1);
  return true;
}

/** Empties the index of the filters, which ends where that of the data begins. */
export function dropFilters(table: Buffer, ofData: Block): void {
  const end = ofData.start - trailerBytes;
  const empty = { start: end - 8, end };
  writeRecords(table, empty, []);
  const handles = [empty, ofData].flatMap((block) => [block.start, block.end - block.start]);
  varints(...handles).copy(table, table.length - footerBytes);
}

export function varints(...values: readonly number[]): Buffer {
  const bytesOf = (value: number): number[] =>
    value < 128 ? [value] : [(value % 128) + 128, ...bytesOf(Math.floor(value / 128))];
  return Buffer.from(values.flatMap(bytesOf));
}

function nextBlock(table: Buffer, cursor: Cursor): Block | undefined {
  const start = cursor.varint();
  const end = start + cursor.varint();
  return end + trailerBytes <= table.length ? { start, end } : undefined;
}

/** The masked CRC-32C of the content and the type byte. Node has only CRC-32. */
function checksumOf(table: Buffer, { start, end }: Block): number {
  let crc = -1;
  for (let at = start; at <= end; at++) crc = (crcOfByte[(crc ^ (table[at] as number)) & 255] as number) ^ (crc >>> 8);
  crc = ~crc;
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}

class Cursor {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get remainingBytes(): number {
    return this.#bytes.length - this.#at;
  }

  /** Infinity if the bytes end first. */
  varint(): number {
    let value = 0;
    for (let factor = 1; this.remainingBytes > 0; factor *= 128) {
      const byte = this.#bytes[this.#at++] as number;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    return Number.POSITIVE_INFINITY;
  }

  take(count: number): Buffer {
    this.#at += count;
    return this.#bytes.subarray(this.#at - count, this.#at);
  }
}
