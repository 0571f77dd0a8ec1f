import type { Migration } from './migration.ts';

/** Parameters can change, so their history and the fees of a past block need their own lookups. */
export const governance: Migration = {
  version: 14,
  name: 'governance',
  sql: `
-- Every value that a parameter has had. A node that started from a snapshot has no older ones.
create view v_param_history as select name, height, value from param;

-- The fees charged in the block of a height. A change applies from the next block, and a new fee at once.
create function fees_at(at bigint) returns table (name text, value text) language sql stable begin atomic
  select distinct on (p.name) p.name, p.value from param p
  where p.height <= at and p.name like 'message%fee' order by p.name, p.height = at, p.height desc;
end;

-- One row: the protocol version, and the pending upgrade if there is one.
create view v_protocol as select
  coalesce((select value::integer from v_params where name = 'protocol_version'), 1) as version,
  (select nullif(value::integer, 0) from v_params where name = 'upgrade_version') as upgrade_version,
  (select nullif(value::bigint, 0) from v_params where name = 'upgrade_height') as upgrade_height;

-- The features that governance has named. switch_height is when one turns to its other state.
create view v_features as select
  substr(name, 9) as name,
  value = 'on' or value like 'off@%' as enabled,
  nullif(split_part(value, '@', 2), '')::bigint as switch_height
from v_params where name like 'feature.%';
`,
};
