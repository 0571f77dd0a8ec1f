import type { Registry } from 'prom-client';
import { missedBlocksLimit as effectiveLimit } from '#chain/governance/downtime.ts';
import { protocolVersion } from '#chain/governance/protocol-state.ts';
import { integerParam } from '#chain/state/param-value.ts';
import type { Clock } from '#runtime/clock.ts';
import { orNull } from '#runtime/errors.ts';
import { cached } from '../core/cached.ts';
import {
  type OwnValidator,
  VALIDATOR_STATUSES,
  type ValidatorLimits,
  validatorStatus,
} from '../core/health/validator-status.ts';
import { validatorMetrics } from '../metrics.ts';
import type { Queries } from './queries/queries.ts';
import { onScrape } from './scrape.ts';

/** Governance and upgrades change the limits, but rarely. */
const LIMITS_CACHE_MS = 2_000;

/** Reads the validator at this hex address from the latest state; null if it is not staked. @throws database errors */
export type ValidatorReader = (address: string) => Promise<OwnValidator | null>;

export function createValidatorReader(
  clock: Clock,
  queries: Queries,
  isForeign: (address: string, output: string) => boolean,
): ValidatorReader {
  const limits = cached(clock, LIMITS_CACHE_MS, () => readLimits(queries));
  return async (address) => {
    const actor = await orNull(queries.actor('validator', address, await queries.resolve(0n)), 'ACTOR_NOT_FOUND');
    if (actor === null) return null;
    return {
      stake: BigInt(actor.staked_amount),
      missedBlocks: BigInt(actor.missed_blocks),
      pausedHeight: BigInt(actor.paused_height),
      unstakingHeight: BigInt(actor.unstaking_height),
      ...(isForeign(address, actor.output_addr) && { foreignOutput: actor.output_addr }),
      limits: await limits(),
    };
  };
}

async function readLimits(queries: Queries): Promise<ValidatorLimits> {
  const params = new Map((await queries.params()).map(({ name, value }) => [name, value]));
  return {
    minimumStake: integerParam(params, 'validator_minimum_stake'),
    maxMissedBlocks: effectiveLimit(protocolVersion(params), integerParam(params, 'validator_maximum_missed_blocks')),
    maxPauseBlocks: integerParam(params, 'validator_max_pause_blocks'),
    unstakingBlocks: integerParam(params, 'validator_unstaking_blocks'),
  };
}

/**
 * Registers the validator metrics, which are read when they are scraped. After a failed read they keep their values.
 * @param read gives undefined while the validator's address is not known
 */
export function exportValidatorMetrics(
  clock: Clock,
  registry: Registry,
  read: () => Promise<OwnValidator | null | undefined>,
): void {
  const collect = onScrape(clock, async () => {
    const validator = await read();
    if (validator === undefined) return;
    const current = validatorStatus(validator);
    for (const name of VALIDATOR_STATUSES) status.set({ status: name }, name === current ? 1 : 0);
    missedBlocks.set(Number(validator?.missedBlocks ?? 0n));
    missedBlocksLimit.set(Number(validator?.limits.maxMissedBlocks ?? 0n));
    stake.set(Number(validator?.stake ?? 0n));
  });
  const { status, missedBlocks, missedBlocksLimit, stake } = validatorMetrics(registry, collect);
}
