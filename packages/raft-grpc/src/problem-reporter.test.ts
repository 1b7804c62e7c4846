import { describe, expect, it } from 'vitest';
import { ProblemReporter } from './problem-reporter.ts';

describe('problems', () => {
  it('are reported at most once a minute each', () => {
    const reported: string[] = [];
    let nowMs = 0;
    const problems = new ProblemReporter(
      (message) => reported.push(message),
      () => nowMs,
    );
    problems.report('a');
    problems.report('b');
    problems.report('a');
    nowMs = 59_999;
    problems.report('a');
    nowMs = 60_000;
    problems.report('a');
    expect(reported).toEqual(['a', 'b', 'a']);
  });

  it('are bounded: the oldest of many messages is evicted', () => {
    const reported: string[] = [];
    const problems = new ProblemReporter(
      (message) => reported.push(message),
      () => 0,
    );
    for (let i = 0; i <= 64; i++) problems.report(`${i}`);
    problems.report('64');
    expect(reported).toHaveLength(65);
    problems.report('0');
    expect(reported).toHaveLength(66);
  });
});
