/** `k8sop plan`: its signals, output and exit code. */
import type { Plan } from '@k8sop/operator/plan';
import type { Command } from '../command.ts';
import { type PlanArguments, planUsage, readPlanArguments } from './plan-arguments.ts';
import { planMarkdown } from './plan-markdown.ts';
import { makePlan } from './plan-run.ts';
import { planText } from './plan-text.ts';

const exitInterrupted = 130;
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export const planCommand: Command = {
  usage: planUsage,
  async run(args, output) {
    const options = readPlanArguments(args);
    const interrupt = new AbortController();
    const onSignal = (): void => interrupt.abort();
    for (const name of signals) process.once(name, onSignal);
    try {
      const plan = await makePlan(options, output, interrupt.signal);
      output.out(format(plan, options));
      if (!options.exitCode || !(plan.disruptive || plan.unknown)) return 0;
      return plan.disruptive && plan.unknown ? 5 : plan.disruptive ? 3 : 4;
    } catch (error) {
      if (!interrupt.signal.aborted) throw error;
      output.err('k8sop plan: interrupted; nothing was changed\n');
      return exitInterrupted;
    } finally {
      for (const name of signals) process.off(name, onSignal);
    }
  },
};

function format(plan: Plan, { format: chosen, diff }: PlanArguments): string {
  if (chosen === 'json') return `${JSON.stringify(plan, undefined, 2)}\n`;
  if (chosen === 'markdown') return planMarkdown(plan, { diff });
  const { isTTY, columns } = process.stdout;
  return planText(plan, { diff, colour: isTTY && process.stdout.hasColors(), columns: columns || 120 });
}
