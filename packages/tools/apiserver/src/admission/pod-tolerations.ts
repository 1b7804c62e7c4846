/** The DefaultTolerationSeconds plugin: by default, pods tolerate a not-ready or unreachable node for five minutes. */
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';

const effect = 'NoExecute';
const tolerationSeconds = 300;

export function withNodeTolerations(pod: KubeObject): KubeObject {
  const spec = objectAt(pod, 'spec');
  const given = objectsAt(spec, 'tolerations');
  const added = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']
    .filter((key) => !given.some((toleration) => tolerates(toleration, key)))
    .map((key): JsonObject => ({ key, operator: 'Exists', effect, tolerationSeconds }));
  return added.length === 0 ? pod : { ...pod, spec: { ...spec, tolerations: [...given, ...added] } };
}

/** Without a key or effect, a toleration matches all of them. */
function tolerates(toleration: JsonObject, key: string): boolean {
  return ['', key].includes(textAt(toleration, 'key')) && ['', effect].includes(textAt(toleration, 'effect'));
}
