/**
 * The accepting side: accepts a stream's hello or closes it, then passes each message to the core with the identity
 * that the hello attested. A malformed frame ends its stream and never reaches the core.
 */
import type { EventEmitter } from 'node:events';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import type {
  handleBidiStreamingCall,
  handleUnaryCall,
  ServerDuplexStream,
  ServerUnaryCall,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { type Hello, type Message, type NodeId, RaftError, type TransportHandler } from '@k8sop/raft-core';
import type * as wire from './gen/k8sop/raft/v1/raft_pb.js';
import { malformed, statusOf } from './grpc-error.ts';
import type { HelloRegistry } from './hello-registry.ts';
import type { NodeAddress } from './peer-addresses.ts';
import { receiveSnapshot } from './snapshot-receiver.ts';
import { OpenStreams } from './open-streams.ts';
import {
  addressesOf,
  controlHello,
  controlMessage,
  type Ends,
  helloOf,
  replicateHello,
  replicateMessage,
} from './wire-codec.ts';
import { callerAddress, identifyResponse, joinRequest, joinResponse } from './unary-codec.ts';

export interface PeerServiceOptions {
  readonly handler: TransportHandler;
  readonly hellos: HelloRegistry;
  /** With mutual TLS: the name that the certificate of a node must carry. */
  readonly certificateName: ((id: NodeId) => string) | undefined;
  /** A node's name in errors. */
  readonly nodeName: (id: NodeId) => string;
  readonly problem: (message: string) => void;
  /** Called with each node whose hello was accepted, and its source `address:port`. */
  readonly heard: (id: NodeId, client: string) => void;
  /** The node addresses to advertise to peers. */
  readonly addresses: () => readonly NodeAddress[];
  /** Called with the addresses of nodes that an accepted node knows. */
  readonly located: (addresses: readonly NodeAddress[], by: { readonly id: NodeId; readonly client: string }) => void;
  /** Called with the address that the caller of Identify reports. The caller may belong to another cluster, or to none. */
  readonly introduced: (address: NodeAddress, client: string) => void;
  /** True once this side has closed: no handler is called any longer. */
  readonly closed: () => boolean;
}

export interface RaftServiceHandlers extends UntypedServiceImplementation {
  readonly control: handleBidiStreamingCall<wire.ControlFrame, wire.ControlFrame>;
  readonly replicate: handleBidiStreamingCall<wire.ReplicateFrame, wire.ReplicateFrame>;
  readonly snapshot: handleBidiStreamingCall<wire.SnapshotFrame, wire.SnapshotProgress>;
  readonly identify: handleUnaryCall<wire.IdentifyRequest, wire.IdentifyResponse>;
  readonly join: handleUnaryCall<wire.JoinRequest, wire.JoinResponse>;
}

export function peerService(options: PeerServiceOptions): RaftServiceHandlers {
  const { handler } = options;
  const open = { control: new OpenStreams(), replicate: new OpenStreams() };
  return {
    control: (call) =>
      serveMessages(options, open.control, call, controlMessage, (hello) => controlHello(hello, options.addresses())),
    replicate: (call) => serveMessages(options, open.replicate, call, replicateMessage, replicateHello),
    snapshot: (call) => {
      const helloTimer = closeWithoutHello(call);
      call.on('error', () => clearTimeout(helloTimer)); // the reader below sees the end of the stream
      const accept = (hello: wire.Hello | undefined): Hello => {
        clearTimeout(helloTimer);
        return acceptHello(options, call, hello);
      };
      receiveSnapshot(call, handler, accept).then(
        () => call.end(),
        (error: unknown) => call.emit('error', asStatus(error)), // grpc-js responds with the error's status
      );
    },
    identify: (call, answer) => {
      try {
        for (const address of callerAddress(call.request)) {
          if (certificateProblem(options, call, address.id) === undefined) options.introduced(address, call.getPeer());
        }
        answer(null, identifyResponse(handler.identify(), options.addresses()));
      } catch (error) {
        answer(statusOf(error));
      }
    },
    join: (call, answer) => {
      const asked = async (): Promise<wire.JoinResponse> => {
        const request = joinRequest(call.request);
        const { id } = request.member;
        assertCertificate(options, call, id);
        const answer = await handler.join(request);
        if (answer.type === 'joined') options.located(callerAddress(call.request), { id, client: call.getPeer() });
        return joinResponse(answer);
      };
      asked().then(
        (response) => answer(null, response),
        (error: unknown) => answer(statusOf(error)),
      );
    },
  };
}

/** A stream that sends nothing for this long does not come from a node. */
const helloTimeoutMs = 5_000;

/** @returns the timer, to be cleared at the first hello and at the end of the stream. */
function closeWithoutHello(call: Pick<EventEmitter, 'emit'>): NodeJS.Timeout {
  const close = (): void => void call.emit('error', asStatus(malformed(`no hello within ${helloTimeoutMs} ms`)));
  return setTimeout(close, helloTimeoutMs);
}

type Call = Pick<ServerUnaryCall<unknown, unknown>, 'getAuthContext' | 'getPeer'>;
type MessageFrame = wire.ControlFrame | wire.ReplicateFrame;

function serveMessages<F extends MessageFrame>(
  options: PeerServiceOptions,
  open: OpenStreams,
  call: ServerDuplexStream<F, F>,
  decode: (frame: F, ends: Ends) => Message | undefined,
  answer: (hello: Hello) => F,
): void {
  const { handler } = options;
  let hello: Hello | undefined;
  let over = false;
  const helloTimer = closeWithoutHello(call);
  const end = (reason: string): void => {
    if (over) return;
    over = true;
    clearTimeout(helloTimer);
    const isReplaced = open.remove(call);
    if (hello !== undefined && !isReplaced && !options.closed()) handler.peerUnreachable(hello.id, reason);
  };
  call.on('data', (frame: F) => {
    if (over || options.closed()) return;
    try {
      if (frame.frame.case === 'hello' || hello === undefined) {
        const theirs = acceptHello(options, call, frame.frame.case === 'hello' ? frame.frame.value : undefined);
        if (hello !== undefined && hello.uuid !== theirs.uuid) throw malformed('a hello of another node on one stream');
        if (hello === undefined) call.write(answer(handler.hello()));
        hello = theirs;
        open.add(call, theirs.id);
        clearTimeout(helloTimer);
        return;
      }
      options.hellos.assertCurrent(hello);
      const message = read(options, hello, (ends) => decode(frame, ends));
      if (message !== undefined) handler.receive(message, hello);
    } catch (error) {
      end((error as Error).message);
      call.emit('error', asStatus(error)); // grpc-js responds with the error's status
    }
  });
  call.on('end', () => {
    end('the peer closed its stream');
    call.end();
  });
  call.on('cancelled', () => end('the peer cancelled its stream'));
  call.on('error', (error: Error) => end(error.message));
}

/** @throws `RAFT_INVALID_INPUT`, after reporting it as a problem: the peer will send the same again. */
function read(
  { handler, nodeName, problem }: PeerServiceOptions,
  { id }: Hello,
  decode: (ends: Ends) => Message | undefined,
): Message | undefined {
  try {
    return decode({ from: id, to: handler.hello().id });
  } catch (error) {
    problem(`cannot decode a message from ${nodeName(id)}: ${(error as Error).message}`);
    throw error;
  }
}

/** @throws `RAFT_WRONG_CLUSTER`, `RAFT_STORAGE_CLONED` or `RAFT_PEER_UNTRUSTED` with the broken rule, after reporting it as a problem. */
function acceptHello(options: PeerServiceOptions, call: Call, frame: wire.Hello | undefined): Hello {
  const { handler, hellos, problem, heard, located } = options;
  const theirs = helloOf(frame);
  try {
    assertCertificate(options, call, theirs.id);
    hellos.accept(handler.hello(), theirs);
  } catch (error) {
    problem((error as Error).message);
    throw error;
  }
  handler.peerConnected(theirs);
  located(addressesOf(frame), { id: theirs.id, client: call.getPeer() });
  heard(theirs.id, call.getPeer());
  return theirs;
}

/** With mutual TLS a node is identified by its certificate, not by its claim. @throws `RAFT_PEER_UNTRUSTED`. */
function assertCertificate(options: PeerServiceOptions, call: Call, id: NodeId): void {
  const problem = certificateProblem(options, call, id);
  if (problem !== undefined) throw new RaftError('RAFT_PEER_UNTRUSTED', problem);
}

function certificateProblem(
  { certificateName, nodeName }: PeerServiceOptions,
  call: Call,
  id: NodeId,
): string | undefined {
  if (certificateName === undefined) return undefined;
  const name = certificateName(id);
  const certificate = call.getAuthContext()?.sslPeerCertificate as PeerCertificate | undefined;
  const mismatch = certificate === undefined || checkServerIdentity(name, certificate);
  const shown =
    certificate === undefined ? 'presents none' : `presents one for ${certificate.subjectaltname ?? 'no name'}`;
  if (mismatch === undefined) return undefined;
  return `${nodeName(id)} must present a certificate for ${name}, and ${shown}: issue one for that name`;
}

function asStatus(error: unknown): Error {
  return Object.assign(new Error((error as Error).message), statusOf(error));
}
