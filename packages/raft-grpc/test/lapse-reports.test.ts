import { fromBinary, toBinary } from '@bufbuild/protobuf';
import type { HeartbeatResponse } from '@k8sop/raft-core';
import { expect, it } from 'vitest';
import { ControlFrameSchema } from '../src/gen/k8sop/raft/v1/raft_pb.js';
import { controlFrame, controlMessage } from '../src/wire-codec.ts';

const ends = { from: 2, to: 1 };
const response: HeartbeatResponse = { type: 'heartbeatResponse', ...ends, term: 2, round: 3, lateMs: 0 };

function overTheWire(message: HeartbeatResponse): unknown {
  return controlMessage(fromBinary(ControlFrameSchema, toBinary(ControlFrameSchema, controlFrame(message))), ends);
}

it('a heartbeat response carries the lapses of its sender', () => {
  const reporting = { ...response, lapses: [{ ageMs: 4_000.5, gapMs: 310 }] };
  expect(overTheWire(reporting)).toStrictEqual(reporting);
  expect(overTheWire(response)).toStrictEqual(response);
});

it('a lapse with a negative age is a malformed frame', () => {
  expect(() => overTheWire({ ...response, lapses: [{ ageMs: -1, gapMs: 310 }] })).toThrow(
    'age_ms -1 is not a duration',
  );
});
