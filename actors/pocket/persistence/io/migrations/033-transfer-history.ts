import type { Migration } from './migration.ts';

/** Records what happens to IBC packets and vouchers. It reads no stored block: the views derive those when asked. */
export const transferHistory: Migration = {
  version: 33,
  name: 'transfer history',
  sql: `
-- A packet that was sent, received, acknowledged or timed out. The columns from address on are null if its data is invalid.
create table packet_event (
  height bigint not null,
  timestamp_ms bigint not null,
  index integer not null,
  ordinal integer not null,
  hash text not null,
  direction text not null,
  channel_id text not null,
  sequence numeric not null,
  state text not null,
  reason text not null,
  timeout_ns numeric not null,
  address text,
  sender text,
  receiver text,
  memo text,
  denom text,
  path text,
  amount numeric,
  primary key (height, ordinal)
);
create index packet_event_packet on packet_event (channel_id, sequence, direction);
create index packet_event_address on packet_event (address, height, ordinal);

create table voucher_change (
  height bigint not null,
  timestamp_ms bigint not null,
  index integer not null,
  ordinal integer not null,
  hash text not null,
  address text not null,
  denom text not null,
  amount numeric not null,
  reason text not null,
  counterparty text not null,
  detail text not null,
  foreign_address text,
  memo text,
  primary key (height, ordinal)
);
create index voucher_change_address on voucher_change (address, height, ordinal);

-- Blocks below this height may have been executed by a release that recorded neither.
create table transfer_start (id integer primary key default 1 check (id = 1), first_height bigint not null);
insert into transfer_start (first_height)
  select coalesce(greatest((select max(height) from block), (select max(height) from proposal)) + 1, 0);
`,
};
