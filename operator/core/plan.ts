import type { Observation } from './observation.ts';
import { awaitRetiredPods, planProvisioning } from './provisioning.ts';
import type { Journal } from './resource.ts';
import { planPendingRestart, planRollout, planWithoutChain } from './rollout.ts';
import { planScaleDown, planScaleUp } from './scaling.ts';
import { isWaiting, type Step, stall, wait } from './step.ts';
import { planPendingTransaction } from './transactions.ts';
import { describeValidators, type Validator } from './validators.ts';

export interface Plan {
  /** To be stored only if the resource has not changed since it was read. */
  readonly journal: Journal;
  /** Undefined if the network matches its spec. */
  readonly step: Step | undefined;
  readonly validators: readonly Validator[];
}

/** Decides the next step for a network. */
export function plan(seen: Observation): Plan {
  const { chain, desired, journal: stored } = seen;
  const isRunning = chain !== undefined && stored.restart === undefined;
  const journal = {
    ...stored,
    height: chain?.height ?? stored.height,
    runningRevision: isRunning ? desired.revision : stored.runningRevision,
  };
  const observation = { ...seen, journal };
  const validators = describeValidators(observation);
  const step = desired.isSuspended
    ? wait('Suspended', 'The operator changes nothing while spec.suspend is true')
    : withRefusal(nextStep(observation, validators), validators);
  return { journal: { ...journal, ...step?.record }, step, validators };
}

/** Waiting does not help a validator that the cluster refuses to run. */
function withRefusal(step: Step | undefined, validators: readonly Validator[]): Step | undefined {
  // An outdated one is about to get another template, whose dry run speaks for it.
  const refused = validators.find(({ refusal, isOutdated, isLeaving }) => refusal && !isOutdated && !isLeaving);
  if (refused === undefined || step === undefined || !isWaiting(step)) return step;
  const message = `The cluster does not run ${refused.name}: ${refused.refusal}. ${step.message}`;
  return stall(step.isStalled ? step.reason : 'Refused', message);
}

function nextStep(observation: Observation, validators: readonly Validator[]): Step | undefined {
  const { chain } = observation;
  const urgent = planProvisioning(observation, validators) ?? planPendingRestart(observation, validators);
  if (urgent !== undefined) return urgent;
  if (chain === undefined) return planWithoutChain(observation, validators);
  const pending = planPendingTransaction(observation, chain);
  if (pending !== undefined) return pending;
  const steps = [planScaleDown, planScaleUp, planRollout, awaitRetiredPods].flatMap((rules) =>
    rules(observation, chain, validators),
  );
  // One validator that waits does not hold up work on another.
  return steps.find((step) => !isWaiting(step)) ?? steps.find(({ isStalled }) => isStalled) ?? steps[0];
}
