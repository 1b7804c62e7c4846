import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';

const source = new URL('../../src/default-logger.ts', import.meta.url).href;

/** A command that runs `program` with the default logger as `log`. */
function command(program: string): readonly [string, ...string[]] {
  const script = `import { openDefaultLogger } from ${JSON.stringify(source)};
    const log = openDefaultLogger('info');
    ${program}`;
  return [process.execPath, '--conditions=@k8sop/source', '--input-type=module', '--eval', script];
}

describe('the default logger', () => {
  it('writes the lines that pino would', () => {
    const [node, ...args] = command(`
      import { pino } from ${JSON.stringify(import.meta.resolve('pino'))};
      import { pinoLogger } from ${JSON.stringify(new URL('../../src/pino-logger.ts', import.meta.url).href)};
      const level = { level: (level) => ({ level }) };
      const options = { level: 'info', base: null, timestamp: pino.stdTimeFunctions.isoTime, formatters: level };
      const circle = { size: 1n };
      circle.self = circle;
      const error = Object.assign(new RangeError('full', { cause: new Error('no space') }), { code: 'ENOSPC', circle });
      for (const logger of [log, pinoLogger(pino(options, process.stdout))]) {
        const child = logger.child({ controller: 'a "b"', err: error }).child({ key: 'x' });
        for (const to of [logger, child]) {
          to.debug('hidden');
          to.info('alone');
          to.warn('with fields', { text: 'ü\\n', count: NaN, date: new Date(0), none: undefined, run() {}, 'a b': [null] });
          to.error('failed', { err: error, circle });
          to.error('failed', new AggregateError([error], 'several'));
          to.error('thrown', { err: 'text' });
        }
      }`);
    const { stdout, stderr } = spawnSync(node, args, { encoding: 'utf8' });
    expect(stderr).toBe('');
    const lines = stdout
      .trim()
      .replaceAll(/(?<="time":")[-\d]+T[:.\d]+Z/g, 'NOW')
      .split('\n');
    expect(lines).toHaveLength(20);
    expect(lines.slice(0, 10)).toEqual(lines.slice(10));
    expect(lines[0]).toBe('{"level":"info","time":"NOW","msg":"alone"}');
  });

  it('does not repeat a cause that the message contains', () => {
    const [node, ...args] = command(`
      const cause = new Error('refused', { cause: new Error('refused') });
      log.info('failed', { err: new Error('watch: refused', { cause }) });`);
    const { err } = JSON.parse(spawnSync(node, args, { encoding: 'utf8' }).stdout) as { readonly err: Error };
    expect(err.message).toBe('watch: refused');
    expect(err.stack).toMatch(/caused by: Error: refused/);
  });

  it('writes synchronously, so that no line is lost when the process is killed', () => {
    const [node, ...args] = command(`
      log.info('first');
      log.info('second');
      process.kill(process.pid, 'SIGKILL');`);
    const { stdout } = spawnSync(node, args, { encoding: 'utf8' });
    const lines = stdout.trim().split('\n');
    expect(lines.map((line) => (JSON.parse(line) as { readonly msg: string }).msg)).toEqual(['first', 'second']);
  });

  it('neither blocks nor buffers without bound while no process reads', () => {
    const program = command(`
      const line = 'x'.repeat(100_000);
      for (let i = 0; i < 400; i++) log.info(line);
      process.stderr.write(String(process.stdout.writableLength));
      process.kill(process.pid, 'SIGKILL');`);
    const { stderr } = spawnSync('sh', ['-c', '"$0" "$@" | sleep 2', ...program], { encoding: 'utf8' });
    const unreadMiB = Number.parseInt(stderr) / 1024 / 1024;
    expect(unreadMiB).toBeGreaterThan(15);
    expect(unreadMiB).toBeLessThan(17);
  });
});
