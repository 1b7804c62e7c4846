import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { runInScope } from '../controller/context/reconcile-scope.ts';
import { type Logger, silentLogger } from '../logger.ts';
import { logStrayRejections } from './stray-rejections.ts';

const run = { controller: 'webapps', key: 'default/a', reconcileId: '1' };
const failure = new Error('refused');

function listening(): { source: EventEmitter; lines: unknown[]; listener: Disposable } {
  const source = new EventEmitter();
  const lines: unknown[] = [];
  const logger: Logger = { ...silentLogger, error: (_msg, fields) => lines.push(fields) };
  const isOurs = ({ controller }: { readonly controller: string }): boolean => controller === 'webapps';
  return { source, lines, listener: logStrayRejections({ source, logger, isOurs }) };
}

describe('a rejection without a handler', () => {
  it('from a run is logged against its object', () => {
    const { source, lines } = listening();
    runInScope(run, () => source.emit('unhandledRejection', failure));
    runInScope({ ...run, controller: 'others' }, () => source.emit('unhandledRejection', failure));
    expect(lines).toEqual([{ ...run, err: failure }]);
  });

  it('from elsewhere ends the process as it does without us, unless another listener is there', () => {
    const { source, lines, listener } = listening();
    expect(() => source.emit('unhandledRejection', failure)).toThrow(failure);
    source.on('unhandledRejection', () => {});
    source.emit('unhandledRejection', failure);
    listener[Symbol.dispose]();
    expect([lines, source.listenerCount('unhandledRejection')]).toEqual([[], 1]);
  });
});
