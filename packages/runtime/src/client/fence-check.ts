/**
 * The fence check of a write, made as the request is sent. A process may be paused at any instruction (SIGSTOP, a
 * suspended virtual machine) and then resume, so a write may be sent long after the check. A second check after the
 * write detects that, and the connection is reset immediately.
 */
import type { Clock } from '../clock.ts';
import type { Leadership } from '../leadership-gate.ts';
import type { HttpRequest } from './http-exchange.ts';

/** `onLate` receives the milliseconds between the expiry of the lease and the sending of the write. */
export function fenceCheck(
  fence: Leadership,
  clock: Clock,
  onLate: (lateMs: number) => void,
): Required<Pick<HttpRequest, 'beforeWrite' | 'afterWrite'>> {
  let checkedMs = 0;
  let leftMs = 0;
  return {
    beforeWrite: () => {
      fence.assertHeld();
      checkedMs = clock.nowMs();
      leftMs = fence.remainingMs();
    },
    afterWrite: () => {
      if (fence.remainingMs() > 0) return;
      onLate(clock.nowMs() - checkedMs - leftMs);
      fence.assertHeld();
    },
  };
}
