import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { VOTE_WEIGHT_IN_FORCE } from '#chain/consensus/voting-rules.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MAX_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { HEADER_BYTES, HEADER_BYTES_PER_VALIDATOR } from '#chain/genesis/genesis.ts';
import { missedBlocksLimit } from '#chain/governance/downtime.ts';
import { PROTOCOL_VERSION } from '#chain/governance/protocol-state.ts';
import { RULES_SINCE } from '#chain/governance/versions.ts';
import { SLASH_COVER_BLOCKS } from '#chain/state/bond.ts';
import { EPOCH_KEY } from '#chain/state/epoch.ts';
import { genesisSetting, TIP, unlessPruned } from './fragments.ts';

const KEY = `'\\x${toHex(EPOCH_KEY)}'::bytea`;

/** The columns of the epoch in value `v`. */
const EPOCH_NUMBER = `(v.facts->>'number')::bigint as number`;
const EPOCH_DETAILS = `(v.facts->>'last_height')::bigint as last_height, v.facts->>'seed' as seed, v.facts->'leaders' as leaders,
    v.facts->'next_leaders' as next_leaders, v.facts->'delegated' as delegated`;

const param = (name: string, at: string): string =>
  `(select p.value from param p where p.name = '${name}' and p.height <= ${at} order by p.height desc limit 1)`;

/**
 * The weight of validator `a` in a list of the epoch. The subquery runs once. With a join, the planner may compare every
 * pair of validators.
 */
const weightIn = (list: string): string => `coalesce((
      (select jsonb_object_agg(w->>'address', w->>'weight') from epoch e, json_array_elements(e.${list}) w)->>a.address)::numeric, 0)`;

const SET_SIZE = `least(${MAX_VALIDATORS},
  (${genesisSetting('max_block_bytes')}::bigint - ${MAX_TRANSACTION_BYTES + HEADER_BYTES}) / ${HEADER_BYTES_PER_VALIDATOR})`;

/** The rows of `v_validators`. The powers repeat `activeValidators` and `maxValidators`, and a test compares them. */
const validators = (at: string): string => `
  with epoch as materialized (select * from epoch_at(${at}) limit 1),
  staked as materialized (
    select a.*, a.staked_amount + ${weightIn('delegated')} as total_stake, a.paused_height < 0 and a.unstaking_height < 0 as is_active,
      case when exists (select from epoch) then ${weightIn('leaders')} end as leader_weight,
      case when exists (select from epoch) then ${weightIn('next_leaders')} end as next_leader_weight
    from actors_of('validator', ${at}) a),
  ranked as (
    select a.*, ${at} as state_height, case when not a.is_active or row_number() over places > ${SET_SIZE} then 0
      when coalesce(${param(VOTE_WEIGHT_IN_FORCE, at)}, ${genesisSetting('vote_weight')}) = 'stake'
        and first_value(a.total_stake) over places > 0 then a.total_stake
      else 1 end as voting_power
    from staked a window places as (order by a.is_active desc, a.total_stake desc, a.address collate "C"))
  select a.address, a.public_key, a.service_url, a.output_address, a.staked_amount, a.total_stake, a.voting_power,
    a.paused_height, a.unstaking_height, a.missed_blocks,
    greatest(${param('validator_maximum_missed_blocks', at)}::bigint,
      case when ${param(PROTOCOL_VERSION, at)}::integer >= ${RULES_SINCE.downtimeFloor}
        then ${missedBlocksLimit(RULES_SINCE.downtimeFloor, 0n)} end) as missed_blocks_limit,
    a.leader_weight, a.next_leader_weight,
    case when a.voting_power = 0 then null
      when a.leader_weight > 0 or not exists (select from epoch where number > 0) then a.state_height + 1
      when a.next_leader_weight > 0 then (select last_height from epoch) + 1
      else (select last_height from epoch) + ${param('validator_epoch_blocks', at)}::bigint + 1 end as leads_from,
    case when b.covered_until > a.state_height then b.covered_until end as slashed_until,
    p.name, p.website, case when p.rise_height <= a.state_height + 1 then p.rise else p.commission end as commission,
    case when p.rise_height > a.state_height + 1 then p.rise end as pending_commission,
    case when p.rise_height > a.state_height + 1 then p.rise_height end as pending_commission_height,
    coalesce(b.tokens, 0) as delegated_tokens, coalesce(b.shares, 0) as delegated_shares, coalesce(b.positions, 0) as delegators
  from ranked a left join lateral (
    select b.*, (b.slashes->>-1)::bigint + ${SLASH_COVER_BLOCKS} as covered_until
    from value_at('bond', decode(a.address, 'hex'), a.state_height) v,
      json_to_record(v.facts) b (tokens numeric, shares numeric, positions integer, slashes json)) b on true
  left join lateral (
    select p.*, (p.pending->>'commission')::integer as rise, (p.pending->>'height')::bigint as rise_height
    from value_at('profile', decode(a.address, 'hex'), a.state_height) v,
      json_to_record(v.facts) p (name text, website text, commission integer, pending json)) p on true`;

/** Epochs, and the validators with their place in the next block. */
export const VALIDATORS = `
create or replace function epoch_at(at bigint)
  returns table (number bigint, last_height bigint, seed text, leaders json, next_leaders json, delegated json)
  language sql stable begin atomic
  select ${EPOCH_NUMBER}, ${EPOCH_DETAILS} from value_at('epoch', ${KEY}, at) v where require_state(at);
end;

-- An epoch begins with the row that the last block of the previous one wrote. A payout can write further rows. The first row
-- after pruning or a snapshot may be from any block of its epoch.
create or replace view v_epochs as
  select ${EPOCH_NUMBER},
    case when v.height = 0 or v.height > (select state_from from v_extent) then v.height + 1 end as first_height,
    ${EPOCH_DETAILS}, v.height
  from state_value v
  where v.tree = 'epoch' and v.key = ${KEY} and coalesce((
    select (p.facts->>'last_height')::bigint = v.height from state_value p
    where p.tree = v.tree and p.key = v.key and p.height < v.height order by p.height desc limit 1), true);

create or replace view v_validators as ${validators(TIP)};

create or replace function validators_at(at bigint) returns setof v_validators
  language sql stable begin atomic ${unlessPruned(validators('at'))};
end;
`;
