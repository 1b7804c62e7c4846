import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { runInScope } from '../controller/context/reconcile-scope.ts';
import { type Logger, silentLogger } from '../logger.ts';
import { logUnhandledRejections } from './unhandled-rejections.ts';

const run = { controller: 'webapps', key: 'default/a', reconcileId: '1' };
const failure = new Error('refused');

function listening(): { source: EventEmitter; lines: unknown[]; listener: Disposable } {
  const source = new EventEmitter();
  const lines: unknown[] = [];
  const logger: Logger = { ...silentLogger, error: (_msg, fields) => lines.push(fields) };
  const isOurs = ({ controller }: { readonly controller: string }): boolean => controller === 'webapps';
  return { source, lines, listener: logUnhandledRejections({ source, logger, isOurs }) };
}

describe('an unhandled rejection', () => {
  it('from a reconcile is logged with its object', () => {
    const { source, lines } = listening();
    runInScope(run, () => source.emit('unhandledRejection', failure));
    runInScope({ ...run, controller: 'others' }, () => source.emit('unhandledRejection', failure));
    expect(lines).toEqual([{ ...run, err: failure }]);
  });

  it('from elsewhere crashes the process as by default, unless there is another listener', () => {
    const { source, lines, listener } = listening();
    expect(() => source.emit('unhandledRejection', failure)).toThrow(failure);
    source.on('unhandledRejection', () => {});
    source.emit('unhandledRejection', failure);
    listener[Symbol.dispose]();
    expect([lines, source.listenerCount('unhandledRejection')]).toEqual([[], 1]);
  });
});
