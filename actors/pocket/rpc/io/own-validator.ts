import type { Clock } from '../../../../runtime/clock.ts';
import { hasCode } from '../../../../runtime/errors.ts';
import { cached } from '../core/cached.ts';
import {
  type OwnValidator,
  VALIDATOR_STATUSES,
  type ValidatorLimits,
  validatorStatus,
} from '../core/validator-status.ts';
import type { RpcMetrics } from '../metrics.ts';
import type { Queries } from './queries.ts';

/** About one block. */
const REFRESH_MS = 1_000;
/** Parameters are fixed by the genesis file. */
const LIMITS_CACHE_MS = 3_600_000;

/** Reads the validator with this hex address from the latest state; null if it is not staked. @throws database errors */
export type ValidatorReader = (address: string) => Promise<OwnValidator | null>;

export function createValidatorReader(clock: Clock, queries: Queries): ValidatorReader {
  const limits = cached(clock, LIMITS_CACHE_MS, () => readLimits(queries));
  return async (address) => {
    try {
      const actor = await queries.actor('validator', address, 0n);
      return {
        stake: BigInt(actor.staked_amount),
        missedBlocks: BigInt(actor.missed_blocks),
        pausedHeight: BigInt(actor.paused_height),
        unstakingHeight: BigInt(actor.unstaking_height),
        limits: await limits(),
      };
    } catch (error) {
      if (hasCode(error, 'ACTOR_NOT_FOUND')) return null;
      throw error;
    }
  };
}

async function readLimits(queries: Queries): Promise<ValidatorLimits> {
  const read = async (name: string): Promise<bigint> => BigInt((await queries.param(name, 0n)).value);
  return {
    minimumStake: await read('validator_minimum_stake'),
    maxMissedBlocks: await read('validator_maximum_missed_blocks'),
    maxPauseBlocks: await read('validator_max_pause_blocks'),
    unstakingBlocks: await read('validator_unstaking_blocks'),
  };
}

/**
 * Keeps the validator metrics current, whether or not anyone requests health. After a failed read they keep their values.
 * @param read gives undefined while the validator's address is not known
 * @returns a function that stops it
 */
export function exportValidatorMetrics(
  clock: Clock,
  metrics: RpcMetrics,
  read: () => Promise<OwnValidator | null | undefined>,
): () => void {
  let isStopped = false;
  const refresh = async (): Promise<void> => {
    const validator = await read().catch(() => undefined);
    if (validator !== undefined) setMetrics(metrics, validator);
    if (!isStopped) cancel = clock.after(REFRESH_MS, () => void refresh());
  };
  let cancel = clock.after(REFRESH_MS, () => void refresh());
  return () => {
    isStopped = true;
    cancel();
  };
}

function setMetrics(metrics: RpcMetrics, validator: OwnValidator | null): void {
  const current = validatorStatus(validator);
  for (const status of VALIDATOR_STATUSES) metrics.validatorStatus.set({ status }, status === current ? 1 : 0);
  metrics.validatorMissedBlocks.set(Number(validator?.missedBlocks ?? 0n));
  metrics.validatorMissedBlocksLimit.set(Number(validator?.limits.maxMissedBlocks ?? 0n));
  metrics.validatorStake.set(Number(validator?.stake ?? 0n));
}
