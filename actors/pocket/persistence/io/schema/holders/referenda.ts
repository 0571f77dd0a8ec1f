import { toHex } from '#chain/encoding/hex.ts';
import { VOTE_OPTIONS } from '#chain/state/delegation/vote-option.ts';
import { REFERENDUM_INDEX_KEY } from '#chain/state/referenda/referendum.ts';
import { IN_INDEX_ORDER, TIP, timeAt, unlessPruned } from '../fragments.ts';
import { FENCE } from '../layout.ts';
import { shareValue } from './delegations.ts';

const COUNTS = [...VOTE_OPTIONS, 'total'];

/** What validator `a` with the vote `v` adds to an option. It repeats `tallyVotes`, and a test compares them. */
const stakeFor = (option: string): string => `${shareValue(`v.${option}`)} + case when v.option = '${option}'
      then a.staked_amount + ${shareValue('b.shares - v.yes - v.no - v.abstain')} else 0 end as ${option}`;

/**
 * The rows of `v_referenda`, newest first. Pruning keeps a referendum's rows. `r` is the last one before its removal,
 * and `e` its latest result. A node that began with a snapshot lacks the results before it.
 */
const referenda = (at: string): string => `
  select n.id, coalesce(e.status, case when f.result is null then 'voting' else 'passed' end) as status, closed.height is null as is_open,
    f.title, f.submitter, f.deposit,
    (select coalesce(jsonb_agg(jsonb_build_object('type', m.message_type, 'value', message_json(m.message_type, decode(m.message_bytes, 'hex')))), '[]')
      from json_to_recordset(f.messages) m (message_type text, message_bytes text)) as messages,
    f.height as submit_height, f.validator_end_height, f.end_height, f.executable_height, f.expiry_height as last_height, f.quorum, f.threshold,
    ${COUNTS.map((name) => `(t.tally->>'${name}')::numeric as ${name}`).join(', ')}, closed.height as closed_height, r.value as record
  from (
    select id, h.state_height from (select ${at} as state_height ${FENCE}) h,
      value_at('referendum', '\\x${toHex(REFERENDUM_INDEX_KEY)}', h.state_height) i, heights_between(1, (i.facts->>'last_id')::bigint) id
    order by id desc) n
  cross join lateral (
    select s.value, s.facts from state_value s
    where s.tree = 'referendum' and s.key = int8send(n.id) and s.height <= n.state_height and s.gone_height > s.height order by s.height desc limit 1) r
  cross join lateral json_to_record(r.facts) f (title text, submitter text, deposit numeric, messages json, height bigint,
    validator_end_height bigint, end_height bigint, executable_height bigint, expiry_height bigint, quorum integer, threshold integer, result json)
  left join lateral (select * from referendum_result e where e.id = n.id and e.height <= n.state_height order by e.height desc limit 1) e on true
  cross join lateral (select case when e.status <> 'passed' or f.result is null then e.height end as height) closed
  cross join lateral (select coalesce(f.result, e.tally, (
    select json_build_object(${COUNTS.map((name) => `'${name}', sum(v.${name})`).join(', ')})
    from referendum_validators(n.id, n.state_height) v)) as tally ${FENCE}) t`;

const laterVote = (sameVoter: string): string => `(select true from referendum_vote n
      where ${sameVoter} and n.validator = v.validator and n.id = v.id and (n.height, n.ordinal) > (v.height, v.ordinal) limit 1)`;

const IS_LATEST = `case when v.validator = '' then ${laterVote('n.voter = v.voter')} else ${laterVote(`n.validator <> ''`)} end is null`;

/** Referenda, their tallies and their votes. */
export const REFERENDA = `
create or replace function referendum_validators(referendum_id bigint, at bigint)
  returns table (validator text, option text, yes numeric, no numeric, abstain numeric, total numeric)
  language sql stable begin atomic
  select a.address, v.option, ${VOTE_OPTIONS.map(stakeFor).join(',\n    ')}, a.staked_amount + coalesce(b.tokens, 0)
  from actors_of('validator', at) a left join lateral bond_at(a.address, at) b on true
  left join lateral (
    select * from json_to_recordset(b.votes) v (id bigint, option text, yes numeric, no numeric, abstain numeric)
    where v.id = referendum_id limit 1) v on true
  where case when require_state(at) then (select (r.facts->>'end_height')::bigint > at from value_at('referendum', int8send(referendum_id), at) r) end;
end;

create or replace view v_referenda as ${referenda(TIP)};

create or replace function referenda_at(at bigint) returns setof v_referenda language sql stable begin atomic ${unlessPruned(referenda('at'))};
end;

-- The votes of an open referendum outlast their pruned blocks.
create or replace view v_referendum_votes as
  select v.id, v.voter, v.validator, v.option, v.height, v.index, ${timeAt('v.height')} as time,
    case when v.height >= (select blocks_from from v_extent) then (select t.hash from transaction_at(v.height, v.index) t) end as hash,
    ${IS_LATEST} as is_latest
  from referendum_vote v;

-- The votes before a position, newest first.
create or replace function scan_votes(referendum_id bigint, before_height bigint, before_ordinal integer, most bigint)
  returns table (height bigint, ordinal integer, voter text, validator text, option text, is_latest boolean)
  language sql stable ${IN_INDEX_ORDER} begin atomic
  select v.height, v.ordinal, v.voter, v.validator, v.option, ${IS_LATEST} from referendum_vote v
  where v.id = referendum_id and (v.height, v.ordinal) < (before_height, before_ordinal)
  order by v.height desc, v.ordinal desc limit most;
end;
`;
