/** core/v1 ConfigMap, Secret and Event; events/v1 Event; coordination/v1 Lease. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, textAt } from '../../../store/read-member.ts';
import { type Change, changes, immutable } from '../../rules/change-checks.ts';
import {
  atLeast,
  type Check,
  fields,
  isEmpty,
  nonNegative,
  type ObjectCheck,
  oneOf,
  required,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { key, qualified } from '../../rules/text-checks.ts';

const dataLimitBytes = 1024 * 1024;

/** Keys are names of files, as they are in volumes. */
const keys: Check = (data, at) => {
  if (isJsonObject(data)) for (const name of Object.keys(data)) key(name, at.key(name));
};

function sizeBytes(data: JsonObject, encoding: 'utf8' | 'base64'): number {
  return Object.values(data).reduce<number>(
    (sum, value) => sum + (typeof value === 'string' ? Buffer.byteLength(value, encoding) : 0),
    0,
  );
}

/** `immutable: true` can't be unset, and forbids changes to the data. */
function keepsData(...names: readonly string[]): Change {
  const detail = 'field is immutable when `immutable` is set';
  return (now, before, at) => {
    if (before['immutable'] !== true) return;
    if (now['immutable'] !== true) at.field('immutable').forbidden(detail);
    for (const name of names) {
      if (!sameJson(now[name], before[name])) at.field(name).forbidden(detail);
    }
  };
}

const configMap: ObjectCheck = (object, at) => {
  const [data, binary] = [objectAt(object, 'data'), objectAt(object, 'binaryData')];
  for (const name of Object.keys(data)) {
    if (Object.hasOwn(binary, name)) at.field('data').key(name).invalid(name, 'duplicate of key present in binaryData');
  }
  if (sizeBytes(data, 'utf8') + sizeBytes(binary, 'base64') > dataLimitBytes) at.field('').tooLong(dataLimitBytes);
};

// --- Secret -------------------------------------------------------------------------------------------------------

/** By type, which may be any string. */
const neededKeys = new Map([
  ['kubernetes.io/tls', ['tls.crt', 'tls.key']],
  ['kubernetes.io/dockerconfigjson', ['.dockerconfigjson']],
  ['kubernetes.io/dockercfg', ['.dockercfg']],
  ['kubernetes.io/ssh-auth', ['ssh-privatekey']],
]);

const accountName = 'kubernetes.io/service-account.name';

const secretOfType: ObjectCheck = (secret, at) => {
  const data = objectAt(secret, 'data');
  const type = textAt(secret, 'type');
  const place = at.field('data');
  if (sizeBytes(data, 'base64') > dataLimitBytes) place.tooLong(dataLimitBytes);
  for (const name of neededKeys.get(type) ?? []) {
    const value = data[name];
    if (value === undefined || (value === '' && type === 'kubernetes.io/ssh-auth')) place.key(name).required();
    else if (type.startsWith('kubernetes.io/dockerc')) dockerConfig(value, place.key(name));
  }
  if (type === 'kubernetes.io/basic-auth' && !('username' in data) && !('password' in data)) {
    place.key('username').required();
    place.key('password').required();
  }
  const isToken = type === 'kubernetes.io/service-account-token';
  if (isToken && textAt(objectAt(secret, 'metadata', 'annotations'), accountName) === '') {
    at.field('metadata.annotations').key(accountName).required();
  }
};

const dockerConfig: Check = (value, at) => {
  const text = Buffer.from(typeof value === 'string' ? value : '', 'base64').toString();
  let problem: string | undefined;
  try {
    if (!isJsonObject(JSON.parse(text))) {
      problem = 'json: cannot unmarshal value into Go value of type map[string]interface {}';
    }
  } catch {
    problem = 'invalid JSON'; // the parser's message would quote the Secret
  }
  if (problem !== undefined) at.invalid('<secret contents redacted>', problem);
};

// --- events and leases --------------------------------------------------------------------------------------------

/** A string's length in bytes, as Go counts it. */
function upTo(limit: number): Check {
  return (value, at) => {
    if (typeof value === 'string' && Buffer.byteLength(value) > limit) {
      at.invalid('', `can have at most ${limit} characters`);
    }
  };
}

/**
 * An event with `eventTime` names its reporter, and its strings have limits. Errors always use the names of core/v1.
 */
function event(involvedObject: string, reporter: string, message: string): Check {
  return fields({}, (object, at) => {
    const isTimed = typeof object['eventTime'] === 'string';
    const namespace = textAt(objectAt(object, 'metadata'), 'namespace');
    const involved = textAt(objectAt(object, involvedObject), 'namespace');
    const fits =
      involved === '' ? namespace === 'default' || namespace === 'kube-system' : isTimed || involved === namespace;
    if (!fits) at.field('involvedObject.namespace').invalid(involved, 'does not match event.namespace');
    if (!isTimed) return;
    required(qualified)(object[reporter], at.field(reporter));
    for (const name of ['reportingInstance', 'action', 'reason']) required(upTo(128))(object[name], at.field(name));
    upTo(1024)(object[message], at.field('message'));
  });
}

const series = fields({}, ({ count, lastObservedTime }, at) => {
  if (typeof count !== 'number' || count < 2) at.field('count').invalid('', 'should be at least 2');
  required()(lastObservedTime, at.field('lastObservedTime'));
});

/** events.k8s.io/v1 name → core/v1 name. */
const deprecated = [
  ['deprecatedFirstTimestamp', 'firstTimestamp'],
  ['deprecatedLastTimestamp', 'lastTimestamp'],
  ['deprecatedCount', 'count'],
  ['deprecatedSource', 'source'],
] as const;

const newEvent: ObjectCheck = (object, at) => {
  const type = textAt(object, 'type');
  series(object['series'], at.field('series'));
  required()(object['eventTime'], at.field('eventTime'));
  if (type !== 'Normal' && type !== 'Warning') at.field('type').invalid('', `has invalid value: ${type}`);
  for (const [name, core] of deprecated) {
    if (!isEmpty(object[name])) at.field(core).invalid('', 'needs to be unset');
  }
};

const keptInEvents = [
  ['regarding', 'involvedObject'],
  ['reason', 'reason'],
  ['note', 'message'],
  ...deprecated,
  ...['type', 'eventTime', 'action', 'related', 'reportingController', 'reportingInstance'].map((name) => [name, name]),
] as readonly (readonly [string, string])[];

/** Only `series` is mutable, except through core/v1. */
const changedEvent: Change = (now, before, at) => {
  if (!sameJson(now['series'], before['series'])) series(now['series'], at.field('series'));
  for (const [name, core] of keptInEvents) {
    const [value, old] = [now[name], before[name]];
    if (!sameJson(value, old) && !(isEmpty(value) && isEmpty(old))) at.field(core).invalid(value, 'field is immutable');
  }
};

const lease: Check = fields(
  {
    leaseDurationSeconds: atLeast(1, 'must be greater than 0'),
    leaseTransitions: nonNegative,
    strategy: oneOf('OldestEmulationVersion'),
  },
  ({ strategy, preferredHolder }, at) => {
    if (preferredHolder === undefined || strategy !== undefined) return;
    at.field('preferredHolder').forbidden('can only be specified when `strategy` is defined');
  },
);

export const configRules: RulesByKind = {
  ConfigMap: {
    object: fields({ data: keys, binaryData: keys }, configMap),
    update: keepsData('data', 'binaryData'),
  },
  Secret: {
    object: fields({ data: keys }, secretOfType),
    update: changes(immutable('type'), keepsData('data')),
  },
  Event: { object: event('involvedObject', 'reportingComponent', 'message') },
  'events.k8s.io/Event': {
    object: event('regarding', 'reportingController', 'note'),
    create: fields({}, newEvent),
    update: changedEvent,
  },
  'coordination.k8s.io/Lease': { object: withSpec(lease) },
};
