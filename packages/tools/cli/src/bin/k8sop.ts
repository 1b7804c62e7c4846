#!/usr/bin/env node
/** The command `k8sop`. */
import { Console } from 'node:console';
import { runCommand } from '../commands/run-command.ts';

// What a user's module prints is not the command's result: it goes to stderr.
Object.assign(console, new Console(process.stderr, process.stderr));

const code = await runCommand(process.argv.slice(2), {
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(text),
});
// A module may keep a timer or a connection; the work is done once both streams are flushed.
process.stderr.write('', () => process.stdout.write('', () => process.exit(code)));
