import { ANY_HEIGHT, unlessPruned } from './fragments.ts';

const param = (name: string): string => `(select p.value::bigint as value from param p
    where p.name = '${name}' and p.height <= b.height order by p.height desc limit 1)`;

/** Parameters and what follows from them. The price of a byte is that of `stateSpaceOf`. */
export const GOVERNANCE = `
create or replace function params_at(at bigint) returns table (name text, value text, height bigint)
  language sql stable begin atomic ${unlessPruned(`
  select distinct on (p.name) p.name, p.value, p.height
  from param p where p.height <= at order by p.name desc, p.height desc`)};
end;

create or replace view v_params as select * from params_at(${ANY_HEIGHT});

-- Every value that a parameter has had. A node that started from a snapshot has no older ones.
create or replace view v_param_history as select name, height, value from param;

-- One row: the protocol version, and the pending upgrade if there is one.
create or replace view v_protocol as select
  coalesce((select value::integer from v_params where name = 'protocol_version'), 1) as version,
  (select nullif(value::integer, 0) from v_params where name = 'upgrade_version') as upgrade_version,
  (select nullif(value::bigint, 0) from v_params where name = 'upgrade_height') as upgrade_height;

-- The features that governance has named. switch_height is when one turns to its other state.
create or replace view v_features as select
  substr(name, 9) as name,
  value = 'on' or value like 'off@%' as enabled,
  nullif(split_part(value, '@', 2), '')::bigint as switch_height
from v_params where name like 'feature.%';

create or replace view v_state_size as
  select b.height, b.state_bytes, m.value as max_state_bytes,
    case when 2 * b.state_bytes <= m.value then 0
      else p.value << (16 * (2 * least(b.state_bytes, m.value - 1) - m.value) / m.value)::integer end as byte_price
  from block b cross join lateral ${param('max_state_bytes')} m
  cross join lateral ${param('state_byte_price')} p
  where b.state_bytes is not null;
`;
