import { NETWORK_LABEL } from './names.ts';
import type { Observation } from './observation.ts';
import type { Plan } from './plan.ts';
import type { Condition, Network } from './resource.ts';
import type { Step } from './step.ts';
import type { Validator } from './validators.ts';

/** Messages quote nodes and the API server, whose texts can be long. */
const MAX_MESSAGE_CHARACTERS = 1_000;

/** The status of a network, as JSON values. @param now an RFC 3339 time */
export function describeStatus(network: Network, observation: Observation, plan: Plan, now: string): object {
  const { name, generation } = network.metadata;
  const { journal, validators } = plan;
  const kept = validators.filter(({ isLeaving }) => !isLeaving);
  const status = {
    observedGeneration: generation,
    conditions: describeConditions(network, observation.chain !== undefined, plan.step, now),
    treasury: observation.genesis?.treasury,
    selector: `${NETWORK_LABEL}=${name}`,
    replicas: validators.length,
    healthy: kept.filter(({ isHealthy }) => isHealthy).length,
    updated: kept.filter(({ isOutdated, workload }) => workload !== undefined && !isOutdated).length,
    validators: validators.map((validator) => ({
      name: validator.name,
      address: validator.member.address,
      state: observation.chain === undefined ? 'Unknown' : describeStake(validator),
      ready: validator.unready === undefined,
      image: validator.pod?.image,
    })),
    journal,
  };
  return toJson(status);
}

/** Converts heights to numbers, and drops undefined fields. */
function toJson(value: object): object {
  return JSON.parse(JSON.stringify(value, (_, field) => (typeof field === 'bigint' ? Number(field) : field)));
}

function describeStake({ stake, isActive }: Validator): string {
  if (stake === undefined) return 'NotStaked';
  if (stake.isUnstaking) return 'Unstaking';
  return isActive ? 'Active' : 'Paused';
}

/** Every condition but `Available` has the reason of the current step, so each says what the operator waits for. */
export function describeConditions(
  { metadata, status }: Network,
  isAvailable: boolean,
  step: Step | undefined,
  now: string,
): Condition[] {
  const settled = { reason: 'UpToDate', message: 'Every validator runs the desired version and signs blocks' };
  const { reason, message } = step ?? settled;
  const isStalled = step?.isStalled === true;
  const rows = [
    ['Ready', step === undefined, reason, message],
    ['Progressing', step !== undefined && !isStalled && reason !== 'Suspended', reason, message],
    ['Stalled', isStalled, reason, message],
    isAvailable
      ? (['Available', true, 'ChainRunning', 'A ready node serves the chain'] as const)
      : (['Available', false, 'ChainUnreachable', 'The operator has not reached a ready node'] as const),
  ] as const;
  return rows.map(([type, holds, reason, message]) => {
    const value = holds ? 'True' : 'False';
    const earlier = status.conditions.find((condition) => condition.type === type && condition.status === value);
    return {
      type,
      status: value,
      reason,
      message: message.slice(0, MAX_MESSAGE_CHARACTERS),
      observedGeneration: metadata.generation,
      lastTransitionTime: earlier?.lastTransitionTime ?? now,
    };
  });
}
