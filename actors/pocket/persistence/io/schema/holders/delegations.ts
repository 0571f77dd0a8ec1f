import { hex, TIP, unlessPruned } from '../fragments.ts';
import { FENCE } from '../layout.ts';
import { walkKeys } from '../state-values.ts';

/** `shareValue` for bond `b`. */
export const shareValue = (shares: string): string => `coalesce(div((${shares}) * b.tokens, nullif(b.shares, 0)), 0)`;

/** The last height as the column `tip.at`. A function with a subquery as its argument would not be inlined. */
const AT_TIP = `(select ${TIP} as at ${FENCE}) tip`;

/** The columns of `v_bonds` after `validator`, from the value `v`. A removal has no facts. */
const BOND_COLUMNS = `v.height, coalesce((v.facts->>'tokens')::numeric, 0) as tokens, coalesce((v.facts->>'shares')::numeric, 0) as shares,
    coalesce((v.facts->>'positions')::integer, 0) as delegators,
    array(select json_array_elements_text(v.facts->'slashes')::bigint) as slashes, coalesce(v.facts->'votes', '[]') as votes`;

/** Sums up the entries of position `p`. It repeats `entryLoss`. */
const entries = (at: string): string => `
    select coalesce(sum(e.payout), 0) as unbonding, coalesce(sum(e.payout) filter (where e.is_due), 0) as due,
      coalesce(json_agg(json_build_object('amount', e.amount::text, 'at_risk', e.at_risk::text, 'release_height', e.release,
        'slashed', e.is_slashed, 'payout', e.payout::text, 'withdrawable', e.is_due)), '[]') as entries
    from (
      select e.*, s.is_slashed, e.amount - s.is_slashed::integer * e.at_risk as payout, b.retired or e.release <= ${at} as is_due
      from json_to_recordset(p.entries) e (amount numeric, at_risk numeric, slashes integer, release bigint),
        lateral (select coalesce(b.slashes[e.slashes + 1] <= e.release, false) as is_slashed) s) e`;

/** The rows of `v_delegations` for the keys `k`, in their order. A position that is closed gives none. */
const delegations = (keys: string, at: string): string => `
  select k.delegator, k.validator, p.shares, b.value, u.unbonding, u.due + b.retired::integer * b.value as withdrawable,
    b.retired, u.entries, p.height
  from ${keys} cross join lateral (
    select p.*, d.height from value_at('delegator', decode(k.delegator, 'hex'), ${at}) d,
      json_to_recordset(d.facts->'positions') p (validator text, shares numeric, entries json)
    where p.validator = k.validator limit 1) p
  cross join lateral (
    select ${shareValue('p.shares')} as value, b.slashes,
      (select true from actor_at('validator', p.validator, ${at})) is null as retired
    from (select ${BOND_COLUMNS} from value_at('bond', decode(p.validator, 'hex'), ${at}) v) b limit 1) b
  cross join lateral (${entries(at)}) u`;

const KEYS_OF = `(
    select ${hex('d.key')} as delegator, json_array_elements(d.facts->'positions')->>'validator' as validator
    from value_at('delegator', decode(delegator_address, 'hex'), at) d) k`;

/** With an equality on the validator, the planner could search all delegators in their order, if most share a validator. */
const nextDelegator = (above: string): string => `(
        select case when n.validator = lower(validator_address) then n.delegator end from position_key n
        where (n.validator, n.delegator) > (lower(validator_address), ${above}) order by n.validator, n.delegator limit 1)`;

/** One index probe for each delegator, and only for the rows that the caller reads. `n` counts them. */
const keysTo = (goesOn: string): string => `(
    with recursive walk (n, delegator) as (
      select 1, ${nextDelegator('lower(after)')}
      union all
      select w.n + 1, ${nextDelegator('w.delegator')} from walk w where w.delegator is not null and ${goesOn})
    select n, delegator, lower(validator_address) as validator from walk where delegator is not null)`;

/** Bonds, and the positions and unbonding entries of delegators. */
export const DELEGATIONS = `
-- The walk lets a condition on the validator reach the index.
create or replace view v_bonds as
  with recursive ${walkKeys(`'bond'`)}
  select ${hex('w.key')} as validator, ${BOND_COLUMNS} from walk w join state_value v on v.tree = 'bond' and v.key = w.key;

create or replace function bond_at(validator_address text, at bigint) returns setof v_bonds language sql stable begin atomic
  ${unlessPruned(`select ${hex('v.key')}, ${BOND_COLUMNS} from value_at('bond', decode(validator_address, 'hex'), at) v`)};
end;

create or replace view v_delegations as
  ${delegations(`${AT_TIP} cross join (select distinct validator, delegator from position_key) k`, 'tip.at')};

create or replace function delegations_of(delegator_address text, at bigint) returns setof v_delegations
  language sql stable begin atomic ${unlessPruned(delegations(KEYS_OF, 'at'))};
end;

create or replace function delegations_to(validator_address text, at bigint, after text default '') returns setof v_delegations
  language sql stable begin atomic ${unlessPruned(delegations(`${keysTo('true')} k`, 'at'))};
end;

-- As delegations_to, among a limited number of the accounts that ever delegated. The last of them is always listed, and has
-- no shares if its position is not open.
create or replace function scan_delegations_to(validator_address text, at bigint, after text, most integer)
  returns table (delegator text, validator text, shares numeric, value numeric, withdrawable numeric, entries json, is_last boolean)
  language sql stable begin atomic ${unlessPruned(`
  select w.delegator, w.validator, d.shares, d.value, d.withdrawable, d.entries, w.n = most from ${keysTo('w.n < most')} w
  left join lateral (${delegations('(select w.delegator, w.validator) k', 'at')} ${FENCE}) d on true
  where d.shares is not null or w.n = most`)};
end;

create or replace view v_unbondings as
  select d.delegator, d.validator, e.* from v_delegations d, json_to_recordset(d.entries)
    e (amount numeric, at_risk numeric, release_height bigint, slashed boolean, payout numeric, withdrawable boolean);
`;
