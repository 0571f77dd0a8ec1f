import { hasReason } from '../../api/health-reason.ts';
import { podName, validatorName } from './names.ts';
import type { ChainState, NodeHealth, Observation, Stake, ValidatorObjects } from './observation.ts';
import type { Member } from './resource.ts';

/** The nodes are not asked at the same instant, so a synced node can appear a few blocks behind. */
const MAX_LAG_BLOCKS = 10n;

/** A member, joined with what Kubernetes, its node and the chain report about it. */
export interface Validator extends ValidatorObjects {
  readonly id: number;
  readonly name: string;
  readonly member: Member;
  readonly stake: Stake | undefined;
  /** Its node answers requests. */
  readonly isLive: boolean;
  /** Why its node could not take part in consensus, or undefined if it could. */
  readonly unready: string | undefined;
  /** Staked, and neither paused nor unstaking. */
  readonly isActive: boolean;
  /** Active, or in the validator set of a recent block. Stopping it could cost the chain its quorum. */
  readonly isInSet: boolean;
  /** Ready, active and signing blocks. */
  readonly isHealthy: boolean;
  /** Its volume has been deleted, so its key must be retired. */
  readonly isLost: boolean;
  /** Lost or unstaking. It no longer counts towards `spec.validators`. */
  readonly isLeaving: boolean;
  /** It runs, or would start with, another pod template than the desired one. */
  readonly isOutdated: boolean;
}

export function describeValidators(observation: Observation): Validator[] {
  const { name, journal, desired, objects, nodes, chain } = observation;
  return journal.members.map((member) => {
    const { id, address = '', volumeUid } = member;
    const own = objects.get(id) ?? {};
    const { volume, workload, pod } = own;
    const stake = chain?.stakes.get(address);
    const unready = findUnready(podName(name, id), own, nodes.get(id), journal.height);
    const isActive = stake !== undefined && isActiveStake(stake);
    const isLost = volumeUid !== undefined && (volume?.uid !== volumeUid || volume.isTerminating);
    const revision = pod === undefined || pod.isTerminating ? workload?.revision : pod.revision;
    return {
      ...own,
      id,
      member,
      stake,
      unready,
      isActive,
      isLost,
      name: validatorName(name, id),
      isLive: nodes.has(id) && pod?.isTerminating === false,
      isInSet: isActive || chain?.recentMembers.has(address) === true,
      isHealthy: unready === undefined && isActive && chain?.recentSigners.has(address) === true,
      isLeaving: isLost || stake?.isUnstaking === true,
      isOutdated: revision !== undefined && revision !== desired.revision,
    };
  });
}

function isActiveStake({ pausedHeight, isUnstaking }: Stake): boolean {
  return pausedHeight === undefined && !isUnstaking;
}

function findUnready(
  name: string,
  { pod }: ValidatorObjects,
  node: NodeHealth | undefined,
  tip: bigint,
): string | undefined {
  if (pod === undefined) return `pod ${name} does not exist yet`;
  if (pod.isTerminating) return `pod ${name} is terminating`;
  if (pod.isInMaintenance) return `pod ${name} is in maintenance`;
  if (pod.problem !== undefined) return `pod ${name} has the status ${pod.problem}`;
  if (node === undefined) return `pod ${name} does not answer health requests`;
  // A node whose signer refuses to sign still passes its readiness probe.
  const cannotSign = hasReason(node.reasons, { part: 'signer' });
  if (!node.isReady || cannotSign) return `pod ${name} reports ${node.reasons.join(', ') || 'that it is not ready'}`;
  if (node.height + MAX_LAG_BLOCKS < tip) return `pod ${name} is behind the chain`;
  return pod.isReady ? undefined : `pod ${name} has not passed its readiness probe`;
}

/** What the validator set would be without one validator. */
export function setWithout(
  { member }: Validator,
  validators: readonly Validator[],
  chain: ChainState,
): 'empty' | 'quorum' | 'noQuorum' {
  const others = [...chain.stakes]
    .filter(([address, stake]) => address !== member.address && isActiveStake(stake))
    .map(([address]) => address);
  if (others.length === 0) return 'empty';
  const healthy = others.filter(
    (address) =>
      validators.find((one) => one.member.address === address)?.isHealthy ?? chain.recentSigners.has(address),
  );
  const powerOf = (addresses: string[]): bigint =>
    addresses.reduce((sum, address) => sum + (chain.stakes.get(address)!.power ?? 1n), 0n);
  return 3n * powerOf(healthy) > 2n * powerOf(others) ? 'quorum' : 'noQuorum';
}

/** The validator whose absence costs least: one that is out of the set or unhealthy, or else the newest. */
export function leastNeeded(validators: readonly Validator[]): Validator | undefined {
  const rank = ({ stake, isActive, isLive, isHealthy }: Validator): number =>
    [stake === undefined, !isActive, !isLive, !isHealthy, true].indexOf(true) * 2 + Number(isLive);
  return validators.toSorted((a, b) => rank(a) - rank(b) || b.id - a.id)[0];
}
