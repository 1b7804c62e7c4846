/** The two unary calls that any node may make to any other: Identify and Join. `peer` is the other's name in errors. */
import type { Client, MethodDefinition } from '@grpc/grpc-js';
import type { IdentifyAnswer, JoinAnswer, JoinRequest } from '@k8sop/raft-core';
import { create } from '@bufbuild/protobuf';
import { IdentifyRequestSchema } from './gen/k8sop/raft/v1/raft_pb.js';
import { errorOf } from './grpc-error.ts';
import type { NodeAddress } from './peer-addresses.ts';
import { raftService } from './raft-service.ts';
import { addressesOf, addressFrame } from './wire-codec.ts';
import { identifyAnswer, joinAnswer, joinRequestFrame } from './unary-codec.ts';

/** Long enough for a join, which waits for a commit. */
const deadlineMs = 5_000;

export interface Identified {
  readonly answer: IdentifyAnswer;
  /** Addresses of nodes, as the other knows them. */
  readonly addresses: readonly NodeAddress[];
}

export async function callIdentify(
  client: Client,
  peer: string,
  own: NodeAddress,
  signal: AbortSignal,
): Promise<Identified> {
  const request = create(IdentifyRequestSchema, { address: addressFrame(own) });
  const response = await call(client, raftService.identify, request, peer, signal);
  return { answer: identifyAnswer(response), addresses: addressesOf(response.hello) };
}

export async function callJoin(
  client: Client,
  peer: string,
  { request, address }: { readonly request: JoinRequest; readonly address: NodeAddress },
  signal: AbortSignal,
): Promise<JoinAnswer> {
  return joinAnswer(await call(client, raftService.join, joinRequestFrame(request, address), peer, signal));
}

function call<I, O>(
  client: Client,
  { path, requestSerialize, responseDeserialize }: MethodDefinition<I, O>,
  request: I,
  peer: string,
  signal: AbortSignal,
): Promise<O> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) return reject(signal.reason);
    const cancel = (): void => sent.cancel();
    let late = false;
    // Not a gRPC deadline: that is wall-clock time, and a clock adjustment would time calls out immediately, or hours
    // later.
    const limit = setTimeout(() => {
      late = true;
      cancel();
    }, deadlineMs);
    const sent = client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, (error, value) => {
      clearTimeout(limit);
      signal.removeEventListener('abort', cancel);
      if (signal.aborted) reject(signal.reason);
      else if (late) reject(errorOf(peer, new Error(`no response within ${deadlineMs / 1_000} s`)));
      else if (error !== null || value === undefined) reject(errorOf(peer, error ?? new Error('no response')));
      else resolve(value);
    });
    signal.addEventListener('abort', cancel, { once: true });
  });
}
