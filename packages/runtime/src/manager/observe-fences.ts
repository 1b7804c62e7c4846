/** Reports the fencing tokens on watched objects to the gate, so that a deposed leader notices the writes of its successor. */
import type { Informer } from '../cache/informer.ts';
import type { LeadershipGate } from '../leadership-gate.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { fenceAnnotation } from '../write/desired-match.ts';

/** Observes until the informers stop. A token is reported once per object, not with every later change of that object. */
export function observeFences(informers: Iterable<Informer<KubeObject>>, gate: LeadershipGate): void {
  for (const informer of new Set(informers)) {
    informer.addHandler((change) => {
      const stamp = stampOn(change.object);
      const isNew = change.type === 'added' || (change.type === 'updated' && stamp !== stampOn(change.previous));
      if (stamp !== undefined && isNew) gate.observe(stamp);
    });
  }
}

function stampOn({ metadata }: KubeObject): string | undefined {
  return metadata.annotations?.[fenceAnnotation];
}
