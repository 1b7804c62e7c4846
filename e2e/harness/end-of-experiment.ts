/**
 * Aborts on Ctrl-C, SIGTERM, a closed terminal, and when npm is gone: a SIGTERM to npm alone terminates npm without
 * signalling its children, so the process that called us is polled.
 */

/** The minimum interval before a second Ctrl-C counts: a single one can arrive twice within milliseconds. */
const secondSignalAfterMs = 500;

/** @param leave exits the process immediately: called for a second signal. */
export function endOfExperiment(leave: () => void = () => {}): AbortSignal {
  const controller = new AbortController();
  const end = (): void => controller.abort(new Error('interrupted'));
  let firstSignalMs = Number.POSITIVE_INFINITY;
  const onSignal = (): void => {
    if (performance.now() - firstSignalMs >= secondSignalAfterMs) leave();
    firstSignalMs = Math.min(firstSignalMs, performance.now());
    end();
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, onSignal);
  const parent = Number(process.env['K8SOP_PARENT']);
  if (parent > 0) {
    setInterval(() => {
      try {
        process.kill(parent, 0);
      } catch {
        end();
      }
    }, 500).unref();
  }
  return controller.signal;
}
