import { CodedError } from '../errors.ts';
import type { Child } from './child.ts';
import type { RestartPolicy } from './child-spec.ts';
import type { Death } from './threads/thread.ts';

/** The response to a death, with a description for logs and reports. */
export type Decision = { readonly description: string } & (
  | { readonly action: 'replace'; readonly waitMs: number }
  | { readonly action: 'cool-down'; readonly cooldownMs: number }
  | { readonly action: 'leave' }
  | { readonly action: 'give-up'; readonly reason: CodedError }
);

/** Applies the restart policy of the actor and its group. Only crashes count towards the restart intensity. */
export function decide(child: Child, death: Death): Decision {
  const { spec, group, budget } = child;
  if (!isRestarted(spec.restart, death)) return { action: 'leave', description: `not restarted (${spec.restart})` };
  if (death.reason.code === 'INSTALLATION_CHANGED')
    return { action: 'give-up', reason: death.reason, description: 'the node exits: its installation has changed' };
  if (!death.selfInflicted) return { action: 'replace', waitMs: 0, description: 'restarted immediately' };
  const { deaths, exceeded, waitMs } = budget.count(child.ranMs);
  if (!exceeded) {
    const when = waitMs === 0 ? 'immediately' : `after ${waitMs} ms`;
    return { action: 'replace', waitMs, description: `restarted ${when}: crash ${deaths} within the period` };
  }
  if (group.exceeded.action === 'escalate') {
    return {
      action: 'give-up',
      reason: tooMany(child, deaths, death),
      description: `the node exits: ${deaths} crashes`,
    };
  }
  const { cooldownMs } = group.exceeded;
  return {
    action: 'cool-down',
    cooldownMs,
    description: `group ${group.name} backs off for ${cooldownMs} ms: ${deaths} crashes`,
  };
}

function isRestarted(policy: RestartPolicy, death: Death): boolean {
  return policy === 'permanent' || (policy === 'transient' && !death.orderly);
}

function tooMany({ spec, group }: Child, deaths: number, { reason }: Death): CodedError {
  const { periodMs } = group.intensity;
  return new CodedError(
    'INTENSITY_EXCEEDED',
    `${spec.name} died ${deaths} times within ${periodMs} ms of run time, most recently with ${reason.code}: ${reason.message}`,
    { actor: spec.name, deaths, period_ms: periodMs },
  );
}
