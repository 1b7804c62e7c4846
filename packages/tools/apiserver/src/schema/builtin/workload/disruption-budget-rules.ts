/** policy/v1 PodDisruptionBudget */
import { all, fields, oneOf, withSpec } from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { atMostHundredPercent, countOrPercent } from '../../rules/text-checks.ts';
import { labelSelector } from '../selector-rules.ts';
import { checkCounts } from './template-rules.ts';

const amount = all(countOrPercent, atMostHundredPercent);

export const disruptionBudgetRules: RulesByKind = {
  'policy/PodDisruptionBudget': {
    object: withSpec(
      fields(
        {
          minAvailable: amount,
          maxUnavailable: amount,
          selector: labelSelector,
          unhealthyPodEvictionPolicy: oneOf('AlwaysAllow', 'IfHealthyBudget'),
        },
        (spec, at) => {
          if (spec['minAvailable'] === undefined || spec['maxUnavailable'] === undefined) return;
          at.invalid(spec, 'minAvailable and maxUnavailable cannot be both set');
        },
      ),
    ),
    status: (now, _before, at) =>
      checkCounts(now['status'], at.field('status'), {
        counts: ['currentHealthy', 'desiredHealthy', 'disruptionsAllowed', 'expectedPods'],
      }),
  },
};
