/** The generated service as a grpc-js definition: protobuf-es writes no stubs, and this is all that is missing. */
import { type DescMessage, fromBinary, type MessageShape, toBinary } from '@bufbuild/protobuf';
import type { MethodDefinition } from '@grpc/grpc-js';
import * as wire from './gen/k8sop/raft/v1/raft_pb.js';

/** V8 keeps an array of this size on its heap, and a view would first move it out. A copy is cheaper. */
const maxOnHeapBytes = 64;
const asBuffer = (bytes: Uint8Array): Buffer =>
  bytes.byteLength <= maxOnHeapBytes
    ? Buffer.from(bytes)
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
/**
 * Converts to a plain `Uint8Array`, because message data reaches storage and state machines. The log keeps it for long,
 * and a view would retain its whole buffer, so a small frame in a large buffer is copied.
 */
const plain = (bytes: Buffer): Uint8Array =>
  bytes.buffer.byteLength > 2 * bytes.byteLength
    ? new Uint8Array(bytes)
    : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);

function method<I extends DescMessage, O extends DescMessage>(
  name: string,
  input: I,
  output: O,
  stream: boolean,
): MethodDefinition<MessageShape<I>, MessageShape<O>> {
  return {
    path: `/${wire.RaftService.typeName}/${name}`,
    requestStream: stream,
    responseStream: stream,
    requestSerialize: (message) => asBuffer(toBinary(input, message)),
    requestDeserialize: (bytes) => fromBinary(input, plain(bytes)),
    responseSerialize: (message) => asBuffer(toBinary(output, message)),
    responseDeserialize: (bytes) => fromBinary(output, plain(bytes)),
  };
}

export interface RaftServiceDefinition {
  readonly control: MethodDefinition<wire.ControlFrame, wire.ControlFrame>;
  readonly replicate: MethodDefinition<wire.ReplicateFrame, wire.ReplicateFrame>;
  readonly snapshot: MethodDefinition<wire.SnapshotFrame, wire.SnapshotProgress>;
  readonly identify: MethodDefinition<wire.IdentifyRequest, wire.IdentifyResponse>;
  readonly join: MethodDefinition<wire.JoinRequest, wire.JoinResponse>;
}

export const raftService: RaftServiceDefinition = {
  control: method('Control', wire.ControlFrameSchema, wire.ControlFrameSchema, true),
  replicate: method('Replicate', wire.ReplicateFrameSchema, wire.ReplicateFrameSchema, true),
  snapshot: method('Snapshot', wire.SnapshotFrameSchema, wire.SnapshotProgressSchema, true),
  identify: method('Identify', wire.IdentifyRequestSchema, wire.IdentifyResponseSchema, false),
  join: method('Join', wire.JoinRequestSchema, wire.JoinResponseSchema, false),
};
