/** resource.k8s.io/v1: devices for dynamic resource allocation. */
import { atLeast, type Check, fields, type ObjectCheck, required, withSpec } from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { subdomain } from '../../rules/text-checks.ts';

const positions = ['nodeName', 'nodeSelector', 'allNodes', 'perDeviceNodeSelection'];

/** Exactly one field selects the nodes that can use the devices. */
const onePosition: ObjectCheck = (spec, at) => {
  const given = positions.filter((name) => spec[name] !== undefined);
  const listed = positions.map((name) => `\`${name}\``).join(', ');
  if (given.length === 0) at.required(`exactly one of ${listed} is required`);
  if (given.length > 1)
    at.invalid(`{${given.join(', ')}}`, `exactly one of ${listed} is required, but multiple fields are set`);
};

const sliceSpec: Check = fields(
  {
    driver: required(subdomain),
    pool: fields({
      name: required(),
      resourceSliceCount: (value, at) => atLeast(1, 'must be greater than zero')(value ?? 0, at),
      generation: atLeast(0),
    }),
  },
  onePosition,
);

export const deviceRules: RulesByKind = {
  'resource.k8s.io/ResourceSlice': { object: withSpec(sliceSpec) },
};
