import { expect, it } from 'vitest';
import { unelectedLeadership } from '../leadership-gate.ts';
import { silentLogger } from '../logger.ts';
import { warnIfEndedByBlock } from './ended-by-block.ts';

const running = new AbortController().signal;

it.each([
  { when: 'after a block', lagMs: 9_500, stopping: running, expected: [{ blockedMs: 9_500 }] },
  { when: 'without a block', lagMs: 40, stopping: running, expected: [] },
  { when: 'in a shutdown', lagMs: 9_500, stopping: AbortSignal.abort(), expected: [] },
])('warns only if a leadership is lost after a block: it ends $when', ({ lagMs, stopping, expected }) => {
  const logged: unknown[] = [];
  const logger = { ...silentLogger, warn: (_message: string, fields?: object) => void logged.push(fields) };
  const ended = new AbortController();
  using _ = warnIfEndedByBlock({ ...unelectedLeadership, signal: ended.signal }, { lag: { lagMs }, logger, stopping });
  ended.abort();
  expect(logged).toMatchObject(expected);
});
