import { allowingNext } from './fragments.ts';
import { field, messageIn, text } from './messages.ts';

/** The fees of a block, and the fee that a transaction paid. */
export const FEES = `
-- The fees charged in the block of a height. A change applies from the next block, and a new fee at once.
create or replace function fees_at(at bigint) returns table (name text, value text) language sql stable begin atomic
  select distinct on (p.name) p.name, p.value from param p
  where p.height <= at and (p.name like 'message%fee' or p.name = 'ibc_fee_per_byte') and require_state(${allowingNext('at')})
  order by p.name, p.height = at, p.height desc;
end;

-- As in fees_at. The fee functions run as their owner: readers need no grants, and a query plans them only if it calls them.
create or replace function fee_at(fee_name text, at bigint) returns numeric language sql stable parallel safe security definer
  return coalesce((select p.value::numeric from param p where p.name = fee_name and p.height <= at
    order by p.height = at, p.height desc limit 1), 0);

-- The fee rules of protocol versions 1 to 3.
create or replace function unrecorded_fee(at bigint, kind text, bytes bytea) returns numeric language sql stable parallel safe security definer
  return case
    when kind in ('double_sign', 'false_checkpoint') then 0
    when kind = 'voucher_send' then fee_at('message_send_fee', at)
    when kind in ('stake', 'edit_stake', 'unstake', 'pause', 'unpause') then fee_at('message_' || kind || '_' || (array['app',
      'servicer', 'fisherman', 'validator', 'gateway'])[${text(field(messageIn('bytes'), 1))}::integer] || '_fee', at)
    else fee_at('message_' || kind || '_fee', at)
      * case when kind = 'ibc' then jsonb_array_length(message_json('utility.MessageIbc', ${messageIn('bytes')})->'messages') else 1 end
      + case when kind in ('ibc', 'transfer') then fee_at('ibc_fee_per_byte', at) * length(bytes) else 0 end end;

create or replace function message_fee(at bigint, at_index integer, message_type text, bytes bytea) returns numeric
  language sql stable parallel safe security definer
  return coalesce((select -c.amount from balance_change c where c.height = at and c.index = at_index and c.reason || '' = 'fee'),
    case when at >= (select first_height from reason_start) then 0
      else unrecorded_fee(at, lower(regexp_replace(substr(message_type, 16), '(.)([A-Z])', '\\1_\\2', 'g')), bytes) end);

-- What a transaction took from an account for one reason. Null in a block without reasons. Only the primary key is used.
create or replace function amount_charged(at bigint, at_index integer, payer text, wanted text) returns numeric
  language sql stable parallel safe security definer
  return coalesce((select -sum(c.amount) from balance_change c
      where c.height = at and c.index = at_index and c.address || '' = payer and c.reason || '' = wanted),
    (select 0 from reason_start where at >= first_height));
`;
