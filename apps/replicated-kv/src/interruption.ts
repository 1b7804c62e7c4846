/** A signal that aborts on Ctrl-C or SIGTERM, so that a command can remove its unfinished files. */
export function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => controller.abort(new Error(`stopped by ${name}`)));
  return controller.signal;
}
