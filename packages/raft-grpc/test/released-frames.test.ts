/**
 * Frames that the first release sent, of each kind: they mean the same to every later version. The recording is never
 * regenerated.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DescMessage, fromBinary, type MessageShape } from '@bufbuild/protobuf';
import { describe, expect, it } from 'vitest';
import * as wire from '../src/gen/k8sop/raft/v1/raft_pb.js';
import { controlMessage, helloOf, offerMessage, replicateMessage } from '../src/wire-codec.ts';
import { identifyAnswer, joinAnswer, joinRequest } from '../src/unary-codec.ts';

interface Recorded {
  readonly frame: string;
  readonly hex: string;
  readonly content: unknown;
}

const path = join(import.meta.dirname, 'golden', 'frames-1.json');
const recorded = JSON.parse(readFileSync(path, 'utf8')) as readonly Recorded[];
const ends = { from: 2, to: 1 };

function reader<D extends DescMessage>(schema: D, meaning: (frame: MessageShape<D>) => unknown) {
  return (bytes: Uint8Array): unknown => meaning(fromBinary(schema, bytes));
}

const readers: Readonly<Record<string, (bytes: Uint8Array) => unknown>> = {
  ControlFrame: reader(wire.ControlFrameSchema, (frame) =>
    frame.frame.case === 'hello' ? helloOf(frame.frame.value) : controlMessage(frame, ends),
  ),
  ReplicateFrame: reader(wire.ReplicateFrameSchema, (frame) =>
    frame.frame.case === 'hello' ? helloOf(frame.frame.value) : replicateMessage(frame, ends),
  ),
  SnapshotFrame: reader(wire.SnapshotFrameSchema, ({ frame }) => {
    if (frame.case === 'hello') return helloOf(frame.value);
    return frame.case === 'offer' ? offerMessage(frame.value, ends) : frame.value;
  }),
  SnapshotProgress: reader(wire.SnapshotProgressSchema, ({ frame }) =>
    frame.case === 'hello' ? helloOf(frame.value) : { [String(frame.case)]: frame.value },
  ),
  IdentifyResponse: reader(wire.IdentifyResponseSchema, identifyAnswer),
  JoinRequest: reader(wire.JoinRequestSchema, joinRequest),
  JoinResponse: reader(wire.JoinResponseSchema, joinAnswer),
};

/** As the recording has it: bytes in hexadecimal, no 64-bit numbers. */
function plain(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value, (name, part: unknown) => {
      if (name === '$typeName') return undefined;
      if (part instanceof Uint8Array) return Buffer.from(part).toString('hex');
      return typeof part === 'bigint' ? Number(part) : part;
    }),
  );
}

/** The recording has two fields whose numbers are now reserved. No node reads them. */
function withoutReserved(content: unknown): object {
  const { remainingMs, stopped: _, ...rest } = content as Record<string, unknown>;
  return rest['type'] === 'preVoteResponse' ? { ...rest, remainingMs } : rest;
}

describe('a frame of the first release', () => {
  it.each(recorded.map((frame, i) => ({ ...frame, title: `${i}: ${frame.frame} ${JSON.stringify(frame.content)}` })))(
    'keeps its meaning, $title',
    ({ frame, hex, content }) => {
      const read = readers[frame] as (bytes: Uint8Array) => unknown;
      expect(plain(read(new Uint8Array(Buffer.from(hex, 'hex'))))).toMatchObject(withoutReserved(content));
    },
  );
});
