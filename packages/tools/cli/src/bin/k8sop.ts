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
process.exitCode = code;
// A forced exit can deadlock with V8's background compiler, so it is only for a module that keeps a timer or a connection.
process.stderr.write('', () => process.stdout.write('', () => setTimeout(() => process.exit(code)).unref()));
