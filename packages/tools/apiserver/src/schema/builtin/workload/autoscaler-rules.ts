/** autoscaling HorizontalPodAutoscaler, in its stored version v2, and the Scale that it writes. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textOf } from '../../../store/read-member.ts';
import { pathSegment } from '../../name-rules.ts';
import type { Change } from '../../rules/change-checks.ts';
import {
  all,
  alwaysOneOf,
  atLeast,
  atMost,
  type Check,
  each,
  fields,
  nonNegative,
  type ObjectCheck,
  oneOf,
  required,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import type { Place } from '../../rules/place.ts';
import { nonNegativeQuantity, positiveQuantity } from '../../rules/quantity-checks.ts';
import { label, named, segment } from '../../rules/text-checks.ts';
import { containerResourceName } from '../resource-names.ts';
import { checkCounts } from './template-rules.ts';

const positive = 'must be greater than zero';

// --- targets ------------------------------------------------------------------------------------------------------

const targetTypes = ['Utilization', 'Value', 'AverageValue'];

/** autoscaling/v2 MetricTarget */
const target: Check = fields({
  type: required((type, at) => {
    if (!targetTypes.includes(textOf(type))) at.invalid(type, 'must be either Utilization, Value, or AverageValue');
  }, 'must specify a metric target type'),
  value: positiveQuantity('must be positive'),
  averageValue: positiveQuantity('must be positive'),
  averageUtilization: atLeast(1, 'must be greater than 0'),
});

const metric: Check = fields({ name: required(named(pathSegment), 'must specify a metric name') });

interface TargetChoice {
  readonly either: string;
  readonly or: string;
  readonly none: string;
  /** Without it, both may be given. */
  readonly both?: string;
}

/** Which of a metric's numbers is meant. Both messages are reported at one of the fields. */
function chooseTarget({ either, or, none, both }: TargetChoice): ObjectCheck {
  return (source, at) => {
    const given = source['target'] as JsonObject | undefined;
    const [first, second] = [given?.[either], given?.[or]];
    if (first === undefined && second === undefined) at.field('target').field(either).required(none);
    else if (first !== undefined && second !== undefined && both !== undefined) {
      at.field('target').field(or).forbidden(both);
    }
  };
}

const ofResource = chooseTarget({
  either: 'averageUtilization',
  or: 'averageValue',
  none: 'must set either a target raw value or a target utilization',
  both: 'may not set both a target raw value and a target utilization',
});

// --- metrics ------------------------------------------------------------------------------------------------------

const groupVersion: Check = (value, at) => {
  if (typeof value === 'string' && value.split('/').length > 2) {
    at.invalid(value, `unexpected GroupVersion string: ${value}`);
  }
};

/** autoscaling/v2 CrossVersionObjectReference */
const reference: Check = fields({ kind: required(segment), name: required(segment) });
const describedObject: Check = all(reference, fields({ apiVersion: groupVersion }));

/**
 * Only ReplicationControllers are scalable and have no group to name. A reference that an older server accepted stays
 * valid.
 */
const targetVersion: Change = (now, before, at) => {
  const [target, old] = [objectAt(now, 'spec', 'scaleTargetRef'), objectAt(before, 'spec', 'scaleTargetRef')];
  const [kind, version] = [textAt(target, 'kind'), textAt(target, 'apiVersion')];
  if (kind === old['kind'] && version === textAt(old, 'apiVersion')) return;
  const place = at.field('spec.scaleTargetRef.apiVersion');
  groupVersion(version, place);
  if (!version.includes('/') && kind !== 'ReplicationController') {
    place.invalid(version, 'apiVersion must specify API group');
  }
};

const sources: Readonly<Record<string, Check>> = {
  object: fields(
    { describedObject, metric, target },
    chooseTarget({ either: 'averageValue', or: 'value', none: 'must set either a target value or averageValue' }),
  ),
  external: fields(
    { metric, target },
    chooseTarget({
      either: 'averageValue',
      or: 'value',
      none: 'must set either a target value for metric or a per-pod target',
      both: 'may not set both a target value for metric and a per-pod target',
    }),
  ),
  pods: fields({ metric, target }, ({ target: given }, at) => {
    if ((given as JsonObject | undefined)?.['averageValue'] !== undefined) return;
    at.field('target.averageValue').required('must specify a positive target averageValue');
  }),
  resource: fields({ name: required(undefined, 'must specify a resource name'), target }, ofResource),
  containerResource: fields(
    {
      name: required(containerResourceName, 'must specify a resource name'),
      container: required(label, 'must specify a container'),
      target,
    },
    ofResource,
  ),
};

const metricTypes = ['ContainerResource', 'External', 'Object', 'Pods', 'Resource'];

/** The type names the one member that is set: a union with a discriminator. */
const metricSpec: Check = fields({ type: required(undefined, 'must specify a metric source type') }, (spec, at) => {
  const type = typeof spec['type'] === 'string' ? spec['type'] : '';
  const given = Object.keys(sources).filter((name) => spec[name] !== undefined);
  const [first] = given;
  if (first !== undefined) sources[first]?.(spec[first], at.field(first));
  if (!metricTypes.includes(type)) {
    for (let times = 0; times < 2; times++) at.field('type').notSupported(type, metricTypes); // as Kubernetes does
    return;
  }
  const expected = type.charAt(0).toLowerCase() + type.slice(1);
  if (spec[expected] === undefined) {
    at.field(expected).required('must populate information for the given metric source');
  }
  if (given.length === 1) return;
  for (const name of given) {
    if (name !== expected) at.field(name).forbidden('must populate the given metric source only');
  }
});

// --- behavior -----------------------------------------------------------------------------------------------------

const scalingPolicy: Check = fields({
  type: alwaysOneOf('Percent', 'Pods'),
  value: atLeast(1, positive),
  periodSeconds: all(atLeast(1, positive), atMost(1800)),
});

/** autoscaling/v2 HPAScalingRules */
const scalingRules: Check = fields({
  stabilizationWindowSeconds: all(atLeast(0, 'must be greater than or equal to zero'), atMost(3600)),
  selectPolicy: oneOf('Disabled', 'Max', 'Min'),
  policies: required(each(scalingPolicy), 'must specify at least one Policy'),
  tolerance: nonNegativeQuantity,
});

// --- the spec -----------------------------------------------------------------------------------------------------

function checkReplicas(spec: JsonObject, at: Place): void {
  const { minReplicas: min, maxReplicas: max = 0 } = spec;
  const place = at.field('maxReplicas');
  if (typeof max !== 'number') return;
  if (max === 0) place.required('must be set and greater than 0');
  else atLeast(1)(max, place);
  if (typeof min === 'number' && max < min) place.invalid(max, 'must be greater than or equal to `minReplicas`');
  if (min !== 0) return;
  const types = objectsAt(spec, 'metrics').map((metricOf) => metricOf['type']);
  if (types.includes('Object') || types.includes('External')) return;
  const detail = 'must specify at least one Object or External metric to support scaling to zero replicas';
  at.field('metrics').forbidden(detail);
}

/** The field of autoscaling/v1. Kubernetes validates it after the conversion to a metric, so the error has that path. */
function checkCpuTarget({ targetCPUUtilizationPercentage: target }: JsonObject, at: Place): void {
  atLeast(1, 'must be greater than 0')(
    target,
    at.field('metrics').index(0).field('resource.target.averageUtilization'),
  );
}

const status: Change = (now, _before, at) =>
  checkCounts(now['status'], at.field('status'), { counts: ['currentReplicas', 'desiredReplicas'] });

export const autoscalerRules: RulesByKind = {
  'autoscaling/HorizontalPodAutoscaler': {
    object: withSpec(
      fields(
        {
          minReplicas: atLeast(0),
          scaleTargetRef: (value, at) => reference(value ?? {}, at),
          metrics: each(metricSpec),
          behavior: fields({ scaleUp: scalingRules, scaleDown: scalingRules }),
        },
        checkReplicas,
        checkCpuTarget,
      ),
    ),
    create: (object, at) => targetVersion(object as JsonObject, {}, at),
    update: targetVersion,
    status,
  },
  'autoscaling/Scale': { object: withSpec(fields({ replicas: nonNegative })) },
};
