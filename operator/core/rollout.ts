import type { ChainState, Observation } from './observation.ts';
import { amend } from './provisioning.ts';
import { act, record, type Step, stall, wait } from './step.ts';
import { planTransaction } from './transactions.ts';
import { describeValidators, leastNeeded, setWithout, type Validator } from './validators.ts';

/**
 * The rules of a rollout: pause, replace, wait for readiness, unpause. No phase is stored. Each step follows from the
 * validator's state on the chain and its pod's revision, so a reverted or changed spec needs no special case.
 */

/** A pause must allow this many blocks beyond its minimum for the restart, or the chain would unstake the validator. */
const RESTART_BLOCKS = 100n;
/** For this many blocks, a pause outlasts the failed health requests of other validators that still sign. */
const GRACE_BLOCKS = 30n;

/** The validator whose new pod gets a dry run. Pods differ only in names, so one stands for all. */
export function findNextToReplace(observation: Observation): Validator | undefined {
  if (observation.desired.isSuspended) return undefined;
  return leastNeeded(describeValidators(observation).filter(({ isOutdated, isLeaving }) => isOutdated && !isLeaving));
}

function stallRollout(refusal: string): Step {
  return stall('Refused', `No pod is replaced, because the cluster refused a dry run of the new one. ${refusal}`);
}

/** Deletes the pod that the journal names. Its UID keeps a late process from deleting the successor. */
export function planPendingRestart(
  { journal, desired, dryRunRefusal }: Observation,
  validators: readonly Validator[],
): Step | undefined {
  if (journal.restart === undefined) return undefined;
  const { id, podUid: uid } = journal.restart;
  const { name, pod, workload } = validators.find((validator) => validator.id === id)!;
  if (pod?.uid === uid && !pod.isTerminating) {
    // The entry stays, and so does the pause: another process may be about to delete the pod.
    if (dryRunRefusal !== undefined && workload?.revision === desired.revision) return stallRollout(dryRunRefusal);
    return act('Replacing', `Deleting the pod of ${name}`, { kind: 'deletePod', id, uid });
  }
  return record('Replacing', `The pod of ${name} is being replaced`, { restart: undefined });
}

/** The steps that update and unpause validators, the most urgent first. */
export function planRollout(observation: Observation, chain: ChainState, validators: readonly Validator[]): Step[] {
  const { dryRunRefusal } = observation;
  const kept = validators.filter(({ isLeaving }) => !isLeaving);
  // An updated validator that is unhealthy may have a bad version, which must not spread.
  const suspects = kept.filter(({ isOutdated, isHealthy }) => !isOutdated && !isHealthy);
  const next = suspects.length > 0 ? undefined : leastNeeded(kept.filter(({ isOutdated }) => isOutdated));
  // A validator in maintenance is paused like one that is updated, and then waits like one that is not ready.
  const updates = kept.filter((one) =>
    one.pod?.isInMaintenance
      ? one.isActive
      : dryRunRefusal === undefined && (one === next || (one.isOutdated && !one.isActive && one.unready !== undefined)),
  );
  const paused = kept.filter(
    (one) => one.stake?.pausedHeight !== undefined && !updates.includes(one) && !keepsPause(one, suspects, chain),
  );
  return [
    ...(dryRunRefusal === undefined ? [] : [stallRollout(dryRunRefusal)]),
    ...updates.map((validator) => planUpdate(observation, chain, validators, validator)),
    ...paused.map((validator) => planUnpause(observation, chain, validator)),
    ...kept.filter(({ isActive }) => isActive).flatMap((validator) => planActive(observation, validator) ?? []),
  ];
}

/** A busy node fails a health request now and then. Undoing the next pause each time would cost two transactions. */
function keepsPause({ isOutdated, stake }: Validator, suspects: readonly Validator[], chain: ChainState): boolean {
  if (!isOutdated || suspects.length === 0 || chain.height >= stake!.pausedHeight! + GRACE_BLOCKS) return false;
  return suspects.every(({ isActive, member }) => isActive && chain.recentSigners.has(member.address!));
}

function planUpdate(
  observation: Observation,
  chain: ChainState,
  validators: readonly Validator[],
  validator: Validator,
): Step {
  const { name, isActive, isInSet } = validator;
  if (!isInSet) return planReplace(observation, validator);
  if (!isActive) return wait('WaitingToLeaveSet', `Waiting for ${name} to leave the validator set`);
  const remaining = setWithout(validator, validators, chain);
  // The chain refuses to pause its last active validator. It makes no blocks during the restart, so none are missed.
  if (remaining === 'empty') return planReplace(observation, validator);
  if (remaining === 'noQuorum') {
    return wait('WaitingForQuorum', `Waiting until the other validators have a quorum without ${name}`);
  }
  const needed = chain.minimumPauseBlocks + RESTART_BLOCKS;
  if (chain.maxPauseBlocks < needed) {
    return stall(
      'PauseTooShort',
      `The chain would unstake ${name} during its restart. Raise the parameter validator_max_pause_blocks to at least ${needed}`,
    );
  }
  return planTransaction(observation.journal, chain, validator, { type: 'pause' });
}

function planReplace({ desired, dryRunRefusal }: Observation, { id, name, workload, pod }: Validator): Step {
  // Its successor would lack the annotation, and start the node in the middle of the work.
  if (pod?.isInMaintenance && !pod.isTerminating) return wait('Maintenance', `The pod of ${name} is in maintenance`);
  if (dryRunRefusal !== undefined) return stallRollout(dryRunRefusal);
  const { revision, resourceVersion, isObserved } = workload!;
  if (revision !== desired.revision) {
    return act('Replacing', `Updating the pod template of ${name}`, { kind: 'updateWorkload', id, resourceVersion });
  }
  if (!isObserved) return wait('Replacing', `Waiting for Kubernetes to observe the pod template of ${name}`);
  return record('Replacing', `Replacing the pod of ${name}`, { restart: { id, podUid: pod!.uid } });
}

/** Also resumes a validator that the chain paused for missed blocks, once its node works again. */
function planUnpause({ journal }: Observation, chain: ChainState, validator: Validator): Step {
  const { name, member, unready } = validator;
  const { pausedHeight = 0n, punishedHeight } = validator.stake!;
  if (punishedHeight > (member.punishedHeight ?? 0n)) {
    return stall(
      'DoubleSigned',
      `${name} double-signed at height ${punishedHeight} and stays paused. Delete PersistentVolumeClaim ${name} to replace it with a new key, or stop the second signer and unpause it yourself`,
    );
  }
  if (unready !== undefined) {
    const deadline = pausedHeight + chain.maxPauseBlocks;
    const message = `Waiting for ${name} to become ready: ${unready}. The chain unstakes it if it is still paused after height ${deadline}`;
    return (2n * (chain.height - pausedHeight) > chain.maxPauseBlocks ? stall : wait)('WaitingForReadiness', message);
  }
  const earliest = pausedHeight + chain.minimumPauseBlocks;
  if (chain.height + 1n < earliest) {
    return wait('WaitingForMinimumPause', `Waiting for height ${earliest}, at which ${name} can be unpaused`);
  }
  return planTransaction(journal, chain, validator, { type: 'unpause' });
}

function planActive(observation: Observation, validator: Validator): Step | undefined {
  const { id, name, member, unready, isHealthy } = validator;
  const { punishedHeight } = validator.stake!;
  if (punishedHeight > (member.punishedHeight ?? 0n)) {
    return record('Repairing', `${name} is active after a slash`, amend(observation, id, { punishedHeight }));
  }
  if (unready !== undefined) return wait('WaitingForReadiness', `Waiting for ${name} to become ready: ${unready}`);
  return isHealthy ? undefined : wait('WaitingForSignatures', `Waiting for ${name} to sign a block`);
}

/**
 * Without a running chain nothing can be paused and no node becomes ready, yet a new version may be the remedy. So pods
 * are replaced one at a time, each after the previous one has started.
 */
export function planWithoutChain(observation: Observation, validators: readonly Validator[]): Step {
  const { desired, journal, dryRunRefusal } = observation;
  if (dryRunRefusal !== undefined) return stallRollout(dryRunRefusal);
  const kept = validators.filter(({ isLost }) => !isLost);
  const isDown = validators.every(({ pod }) => pod === undefined || pod.isTerminating || !pod.isReady);
  const isBlocked = kept.some(({ isOutdated, isLive }) => !isOutdated && !isLive);
  // A revision that was being rolled out when the chain stopped may be the cause. It replaces no pod that still runs.
  const isSuspect = journal.runningRevision === desired.revision;
  const next = leastNeeded(kept.filter(({ isOutdated, isLive }) => isOutdated && !(isLive && isSuspect)));
  if (isDown && !isBlocked && next !== undefined) return planReplace(observation, next);
  const cause = leastNeeded(kept.filter(({ unready }) => unready !== undefined))?.unready;
  const subject = journal.height === 0n ? 'the chain to start' : `a ready node at height ${journal.height} or above`;
  return wait('WaitingForChain', `Waiting for ${subject}${cause === undefined ? '' : `: ${cause}`}`);
}
