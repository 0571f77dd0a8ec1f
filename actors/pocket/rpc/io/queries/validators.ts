import type { StakedActor, ValidatorFields } from '#api/routes/actors.ts';
import type { ValidatorStake } from '#api/routes/events.ts';
import type { EpochJson } from '#chain/state/record-json.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Serializable } from '../../core/json.ts';
import type { Database } from '../database.ts';

type Actor = Serializable<StakedActor>;

/** The SQL for the epoch, and for what validators have beyond other actors. */
export function validatorQueries(database: Database) {
  return {
    /** @throws EPOCH_NOT_FOUND */
    async epoch(height: bigint): Promise<EpochJson> {
      const [row] = await database.query(
        'epoch',
        (sql) => sql<{ epoch: string }[]>`select to_json(e)::text as epoch from epoch_at(${height}) e`,
      );
      if (row !== undefined) return JSON.parse(row.epoch) as EpochJson;
      const text = `the network has no epoch at height ${height}: epochs begin with protocol version 5`;
      throw new CodedError('EPOCH_NOT_FOUND', text, { height });
    },

    /** The validators that are eligible for the next height, sorted by address. */
    async active(height: bigint): Promise<ValidatorStake[]> {
      const rows = await database.query(
        'active',
        (sql) => sql<ValidatorStake[]>`
        select address, staked_amount::text, total_stake::text from validators_at(${height})
        where paused_height < 0 and unstaking_height < 0 order by address`,
      );
      return rows.map(({ total_stake, ...own }) => (total_stake === own.staked_amount ? own : { ...own, total_stake }));
    },

    /** Completes the validators among some actors of a height. A power depends on all stakes, so it reads them all. */
    async withValidatorFields(actors: readonly Actor[], height: bigint): Promise<Actor[]> {
      const addresses = actors.filter(({ actor_type }) => actor_type === 'validator').map(({ address }) => address);
      if (addresses.length === 0) return [...actors];
      const rows = await database.query(
        'validators',
        (sql) => sql<{ address: string; fields: string }[]>`
        select address, json_strip_nulls(to_json(f))::text as fields from validators_at(${height}), lateral (
          select total_stake::text, voting_power::text, missed_blocks_limit, leader_weight::text, next_leader_weight::text,
            leads_from, slashed_until, name, website, commission, pending_commission, pending_commission_height,
            delegated_tokens::text, delegated_shares::text, delegators) f
        where address = any (string_to_array(${addresses.join()}, ','))`,
      );
      const found = new Map(rows.map(({ address, fields }) => [address, JSON.parse(fields) as ValidatorFields]));
      return actors.map((actor) => ({ ...actor, ...found.get(actor.address) }));
    },
  };
}
