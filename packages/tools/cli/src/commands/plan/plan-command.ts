/** `k8sop plan`: its output and exit code. */
import type { Plan } from '@k8sop/operator/internal/plan';
import { type Command, untilInterrupted } from '../command.ts';
import { type PlanArguments, planUsage, readPlanArguments } from './plan-arguments.ts';
import { planMarkdown } from './plan-markdown.ts';
import { makePlan } from './plan-run.ts';
import { planText, terminalOptions } from './plan-text.ts';

export const planCommand: Command = {
  usage: planUsage,
  async run(args, output) {
    const options = await readPlanArguments(args);
    return await untilInterrupted(output, 'k8sop plan: interrupted; nothing was changed', async (signal) => {
      const plan = await makePlan(options, output, signal);
      output.out(format(plan, options));
      if (!options.exitCode || !(plan.disruptive || plan.unknown)) return 0;
      return plan.disruptive && plan.unknown ? 5 : plan.disruptive ? 3 : 4;
    });
  },
};

function format(plan: Plan, { format: chosen, diff }: PlanArguments): string {
  if (chosen === 'json') return `${JSON.stringify(plan, undefined, 2)}\n`;
  if (chosen === 'markdown') return planMarkdown(plan, { diff });
  return planText(plan, terminalOptions(diff));
}
