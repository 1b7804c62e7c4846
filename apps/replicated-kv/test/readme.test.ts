/** The tutorial, run as a reader would: every `sh` block in one shell, and each `# => text` is what was printed before it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { freeBase } from './free-ports.ts';

const folder = dirname(import.meta.dirname);
const readme = readFileSync(`${folder}/README.md`, 'utf8');
const tutorial = readme.slice(readme.indexOf('\n## ')); // after the installation
const blocks = [...tutorial.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, code = '']) => code);
const script = blocks.join('\n');
const expected = [...script.matchAll(/^# => (.*)$/gm)].map(([, text]) => text);

describe('the tutorial', () => {
  it('prints the documented output', { timeout: 120_000 }, async ({ onTestFailed }) => {
    const raft = await freeBase(); // the tutorial's ports differ only in their last digit
    const http = raft + 100;
    const withPorts = script
      .replaceAll('127.0.0.1:700', `127.0.0.1:${raft / 10}`)
      .replaceAll(/(127\.0\.0\.1:\d+\/|127\.0\.0\.1:)800/g, `$1${http / 10}`);
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-tutorial-'));
    const shell = spawn('bash', ['-e'], {
      cwd: folder,
      detached: true, // its own process group, so that all of it can be killed
      env: { ...process.env, PATH: `${dirname(process.execPath)}:${process.env['PATH']}`, TMPDIR: directory },
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    let printed = '';
    let problems = '';
    onTestFailed(() => console.error(problems));
    shell.stdout.setEncoding('utf8').on('data', (text: string) => (printed += text));
    shell.stderr.setEncoding('utf8').on('data', (text: string) => (problems += text));
    shell.stdin.end(`trap 'kill $(jobs -p) 2>/dev/null || true' EXIT\n${withPorts}\nwait\n`);
    await once(shell, 'close');
    await rm(directory, { recursive: true });
    const answers = printed.split('\n').filter((line) => /^(?!node |backup of )./.test(line));
    expect({ answers, problems: problems.includes('failed') }).toEqual({ answers: expected, problems: false });
  });

  it('keeps the previous backup, private to its owner, if a download fails', async ({ onTestFinished }) => {
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-tutorial-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const bodies = ['whole', 'cut'];
    await using server = createServer((_request, response) => {
      response.writeHead(200, { 'content-length': 'whole'.length, connection: 'close' }).end(bodies.shift());
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const download = blocks.find((code) => code.includes(':8001/backup'))?.replace('8001', String(port));
    const twice = `call() { curl -sf "$@"; }\n${download}\n${download}`;
    const shell = spawn('bash', ['-c', twice], { env: { ...process.env, DATA: directory }, stdio: 'ignore' });
    await once(shell, 'close');
    const file = join(directory, 'nightly.backup');
    expect(bodies).toEqual([]);
    expect(readFileSync(file, 'utf8')).toBe('whole');
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    expect(shell.exitCode).not.toBe(0);
  });
});
