/**
 * An operator with a client whose requests share one socket, and whose server rejects them all. The handler forgets to await its request.
 * SIGUSR2 sends one from outside any reconcile.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { Operator } from '@k8sop/operator';
import { WebApp } from '../../../packages/internal/operator-core/test/fixtures/web-app.ts';

const server = createServer((peer) => peer.pipe(peer)).listen(0, '127.0.0.1');
await once(server, 'listening');
const waiting: ((error: Error) => void)[] = [];

function open(): Socket {
  const opened = connect((server.address() as AddressInfo).port, '127.0.0.1');
  createInterface(opened).on('line', (request) => waiting.shift()?.(new Error(`rejected ${request}`)));
  return opened;
}

let socket = process.env['OPENED_BY'] === 'the module' ? open() : undefined;

function write(request: string, onError: (error: Error) => void): void {
  socket ??= open();
  socket.write(`${request}\n`);
  waiting.push(onError);
}

function send(request: string): Promise<void> {
  return new Promise((_, reject) => write(request, reject));
}

function lazyRequest(request: string): object {
  // oxlint-disable-next-line unicorn/no-thenable -- query builders are such objects
  return { then: (_: unknown, reject: (error: Error) => void) => write(request, reject) };
}

if (process.env['OWN_LISTENER']) process.on('unhandledRejection', () => process.exit(7));
process.on('SIGUSR2', () => void send('outside'));

await Operator.for(WebApp)
  .reconcile(async ({ name }) => {
    if (name === 'chained') void send(name).then(String);
    else if (name === 'thenable') void Promise.resolve(name).then(lazyRequest);
    else void send(name);
  })
  .run();
