-- More queries for the stable views. docs/develop/sql.md shows how to connect.
-- Set these variables, and paste a query into psql. Or run them all: psql "$(potoroo db reader)" -f examples/queries.sql

\set address 0554f492a74730076d738a63bf7a4a8e581dbc15
\set servicer 5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa
\set hash 6f1d0c8a5a8f4c6f0d5e8f0b7d1c2a3948576a6b5c4d3e2f10a9b8c7d6e5f401
\set height 1
\set time '2026-01-31 12:00:00Z'

/* Blocks */

-- How fast is the chain?
select max(height) as height,
  round((max(timestamp_ms) - min(timestamp_ms)) / 1000.0 / nullif(count(*) - 1, 0), 2) as seconds_per_block,
  round(avg(transactions), 2) as transactions_per_block
from (select * from v_blocks where height > 0 order by height desc limit 100) recent;

-- Which block was the latest at a given time?
-- The result is empty for a time before the first stored block.
select height, hash from v_blocks where time <= :'time' order by time desc limit 1;

-- Who proposed the last 1,000 blocks?
select proposer, count(*) as blocks
from (select proposer from v_blocks where height > 0 order by height desc limit 1000) recent
group by proposer order by blocks desc, proposer;

/* Transactions */

-- What did an account send and receive before a height?
-- For the next page, pass the `height` and `index` of the last row instead of `:height` and 0. This form is fast even
-- for a busy account. For a whole history, `select * from v_account_transactions where address = …` is simpler.
select t.height, t.index, t.hash, t.signer, t.recipient, t.amount, t.code
from latest_before(:'address', :height, 0, 20) l, transaction_at(l.height, l.index) t
order by t.height desc, t.index desc;

-- What was the volume of each hour in the day before a time?
select date_trunc('hour', time) as hour, count(*) as transfers, sum(amount) as volume, sum(fee) as fees
from v_transactions
where time between :'time'::timestamptz - interval '1 day' and :'time' and code = 0 and message_type = 'utility.MessageSend'
group by hour order by hour;

-- Which parameters did the last 100 blocks try to change?
-- `v_messages` has every message as `jsonb`.
select height, code, message->>'name' as name, message->>'value' as value
from v_messages
where height between (select latest - 99 from v_extent) and (select latest from v_extent)
  and message_type = 'utility.MessageChangeParameter'
order by height, index;

/* Balances */

-- What were the last ten balances of an account?
select height, amount from v_balance_history where address = :'address' order by height desc limit 10;

-- Which accounts hold the most?
-- This query and the next read every account. Their cost grows with the number of accounts, and not with the length of
-- the chain.
select address, amount from v_accounts order by amount desc, address limit 10;

-- What is the total supply, and where is it?
-- The row without a holder is the total.
select holder, sum(amount) as amount
from (select name as holder, amount from v_pools union all select 'accounts', amount from v_accounts) held
group by rollup (holder) order by holder;

/* Validators, servicers and governance */

-- Who votes in the next block, and from when does each lead?
-- A new validator votes at once, and has turns after one to two epochs.
select address, voting_power, leads_from from v_validators where voting_power > 0 order by voting_power desc, address;

-- Did each validator lead its share of the last complete epoch?
-- Leaders are drawn at random, so the two numbers differ a little. Sort or filter `v_epochs` by `height`, because only
-- that column has an index.
select l.address, round((e.last_height - e.height) * l.weight / sum(l.weight) over ()) as expected,
  (select count(*) from v_blocks b where b.height between e.height + 1 and e.last_height and b.proposer = l.address) as proposed
from (select * from v_epochs order by height desc offset 1 limit 1) e, json_to_recordset(e.leaders) l (address text, weight numeric)
order by l.address;

-- Who serves service 0001, and how well?
-- The score is null until a fisherman has reported on the servicer.
select a.address, a.service_url,
  (select round(c.score_ppm / 1e4, 1) from report_cards_of(a.address, e.latest) c where c.service = '0001') as score_percent
from v_extent e, actors_of('servicer', e.latest) a
where '0001' = any (a.chains) and a.paused_height < 0 and a.unstaking_height < 0
order by score_percent desc nulls last, a.address;

-- What did each service pay for relays in the day before a time?
select detail as service, sum(amount) as amount from v_balance_changes
where reason = 'relay_pay' and time between :'time'::timestamptz - interval '1 day' and :'time'
group by service order by amount desc;

-- Which claims of a servicer are not settled yet?
select service, session_height, amount, proved, settle_height
from v_claims where servicer = :'servicer' order by settle_height, service;

-- Which parameters has governance changed?
select height, name, previous, value
from (select *, lag(value) over (partition by name order by height) as previous from v_param_history) history
where previous <> value order by height desc, name;

/* Delegation and referenda */

-- What has an account delegated, and what can it withdraw?
-- `value` includes the rewards. `v_unbondings` has each unbonding entry with its release height.
select validator, value, unbonding, withdrawable from v_delegations where delegator = :'address' order by value desc;

-- How much has a validator's share gained since a height?
-- This is what its delegators have earned, after commission and slashes. It holds if the validator had delegators all
-- the time.
select round(100 * (b.tokens * a.shares / nullif(b.shares * a.tokens, 0) - 1), 4) as percent
from v_extent e, bond_at(:'address', :height) a, bond_at(:'address', e.latest) b;

-- How did the latest referenda go?
-- An open vote shows its running tally. `v_referendum_votes` lists who voted.
select id, title, status, round(100 * yes / total, 1) as yes_percent, round(100 * no / total, 1) as no_percent
from v_referenda order by id desc limit 10;

/* IBC */

-- Which vouchers does an account hold?
select v.denom, v.path, v.amount from v_extent e, vouchers_of(:'address', e.latest) v;

-- How many packets are open on each channel, and when does its client expire?
select h.channel_id, h.chain_id, h.open_packets, c.status, to_timestamp(c.expires_at_ms / 1000) as expires
from v_ibc_channels h join v_ibc_clients c using (client_id) order by expires;

-- Which clients, channels or packets did a transaction create?
select unnest(created_ids(height, index)) as id from transaction_by_hash(:'hash');
