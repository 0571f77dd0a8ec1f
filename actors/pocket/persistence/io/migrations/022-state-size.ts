import type { Migration } from './migration.ts';

const param = (name: string): string => `(select p.value::bigint as value from param p
    where p.name = '${name}' and p.height <= b.height order by p.height desc limit 1)`;

/** Stores the size of the state with each block from protocol version 4 on. The price is that of `stateSpaceOf`. */
export const stateSize: Migration = {
  version: 22,
  name: 'state size',
  sql: `
alter table block add column state_bytes bigint;

create view v_state_size as
  select b.height, b.state_bytes, m.value as max_state_bytes,
    case when 2 * b.state_bytes <= m.value then 0
      else p.value << (16 * (2 * least(b.state_bytes, m.value - 1) - m.value) / m.value)::integer end as byte_price
  from block b cross join lateral ${param('max_state_bytes')} m
  cross join lateral ${param('state_byte_price')} p
  where b.state_bytes is not null;
`,
};
