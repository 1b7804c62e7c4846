/** core/v1 Probe and Lifecycle: health checks of containers, and hooks at their start and end. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectsAt, textAt } from '../../../store/read-member.ts';
import {
  alwaysOneOf,
  atLeast,
  between,
  type Check,
  fields,
  nonNegative,
  type ObjectCheck,
  oneMember,
  portNumber,
  required,
} from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import { port } from '../../rules/text-checks.ts';
import type { PodFacts } from './pod-facts.ts';

const headerNames: ObjectCheck = (request, at) => {
  for (const header of objectsAt(request, 'httpHeaders')) {
    const name = textAt(header, 'name');
    if (/^[-A-Za-z0-9]+$/.test(name)) continue;
    const detail =
      "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')";
    at.field('httpHeaders').invalid(name, detail);
  }
};

const requests: Readonly<Record<string, Check>> = {
  exec: fields({ command: required() }),
  httpGet: fields({ path: required(), port, scheme: alwaysOneOf('HTTP', 'HTTPS') }, headerNames),
  tcpSocket: fields({ port }),
};

const wording = { none: 'must specify a handler type', several: 'may not specify more than 1 handler type' };

const probe: Check = fields(
  {
    initialDelaySeconds: nonNegative,
    timeoutSeconds: nonNegative,
    periodSeconds: nonNegative,
    successThreshold: nonNegative,
    failureThreshold: nonNegative,
    terminationGracePeriodSeconds: atLeast(1, 'must be greater than 0'),
  },
  oneMember({ ...requests, grpc: fields({ port: portNumber }) }, wording),
);

const once = between(1, 1, 'must be 1');

/** Liveness and startup probes must have a `successThreshold` of 1. */
const livenessOrStartupProbe: ObjectCheck = (object, at) => {
  probe(object, at);
  once(object['successThreshold'], at.field('successThreshold'));
};

const readinessProbe: ObjectCheck = (object, at) => {
  probe(object, at);
  const grace = object['terminationGracePeriodSeconds'];
  if (grace === undefined) return;
  at.field('terminationGracePeriodSeconds').invalid(grace, 'must not be set for readinessProbes');
};

/** A sleep can't be longer than the pod's grace period. */
function sleep(action: JsonObject, at: Place<PodFacts>): void {
  const { gracePeriodSeconds: limit } = at.about;
  const seconds = action['seconds'] ?? 0;
  if (limit === undefined || typeof seconds !== 'number' || (seconds >= 0 && seconds <= limit)) return;
  at.invalid(seconds, `must be non-negative and less than terminationGracePeriodSeconds (${limit})`);
}

const handler = fields<PodFacts>({}, oneMember<PodFacts>({ ...requests, sleep: fields({}, sleep) }, wording));

/** The hooks and probes of regular containers and sidecars. */
export const lifecycleAndProbes: Readonly<Record<string, Check<PodFacts>>> = {
  lifecycle: fields<PodFacts>({ postStart: handler, preStop: handler }),
  livenessProbe: fields({}, livenessOrStartupProbe),
  readinessProbe: fields({}, readinessProbe),
  startupProbe: fields({}, livenessOrStartupProbe),
};
