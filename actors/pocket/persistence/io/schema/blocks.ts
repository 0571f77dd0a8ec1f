import { FIRST_WORD_TAG, HEADER_WORDS, HEX_TAG, PACKED_MARK } from '../../core/packed-header.ts';
import { TIP } from './fragments.ts';

/** No chain reaches this height, so a caller that passes it or more means the latest. */
const UNREACHABLE_HEIGHT = 10n ** 12n;
/** Fails above the latest block. */
const NOT_AHEAD = `case when wanted < ${UNREACHABLE_HEIGHT} and wanted > ${TIP} then raise_ahead(wanted, ${TIP}) else true end`;

const WORDS = HEADER_WORDS.map((word) => `'\\x${Buffer.from(word, 'latin1').toString('hex')}'`).join(', ');

/** Blocks, and the range of heights that the node has. */
export const BLOCKS = `
-- Reverses packHeader. Damaged bytes give a wrong header and no error, so that a check can name the block.
create or replace function unpack_header(stored bytea) returns bytea language plpgsql immutable strict parallel safe
  set search_path = pg_catalog as $$
declare
  words constant bytea[] := array[${WORDS}]::bytea[];
  -- A copy, so that a toasted value is read once.
  packed constant bytea := stored || ''::bytea;
  header bytea := '';
  at integer := 1;
  tag integer;
begin
  if packed = '' or get_byte(packed, 0) <> ${PACKED_MARK} then return packed; end if;
  while at < length(packed) loop
    tag := get_byte(packed, at);
    if tag >= ${FIRST_WORD_TAG} then
      header := header || coalesce(words[tag - ${FIRST_WORD_TAG} + 1], '');
      at := at + 1;
    elsif tag = ${HEX_TAG} then
      header := header || decode(encode(substr(packed, at + 2, 32), 'hex'), 'escape');
      at := at + 33;
    else
      header := header || substr(packed, at + 2, tag);
      at := at + 1 + tag;
    end if;
  end loop;
  return header;
end $$;

create or replace view v_blocks as
  select height, encode(hash, 'hex') as hash, encode(state_hash, 'hex') as state_hash,
    encode(parent_hash, 'hex') as parent_hash, encode(proposer, 'hex') as proposer,
    to_timestamp(timestamp_ms / 1000.0) as time, timestamp_ms, transactions, size_bytes, unpack_header(header) as header, commit_qc,
    encode(beacon, 'hex') as beacon
  from block;

create or replace function block_by_hash(block_hash text) returns setof v_blocks language sql stable begin atomic
  select v.* from v_blocks v where v.height = (select b.height from block b where b.hash = decode(block_hash, 'hex'));
end;

create or replace view v_extent as
  select coalesce(b.height, 0) as state_from, coalesce(b.height + 1, 0) as blocks_from, t.height as latest
  from (select max(height) as height from block) t left join beginning b on true;

create or replace view v_retention as
  select e.state_from > 0 as pruned, e.*, coalesce((select not pruned from beginning), false) as from_snapshot from v_extent e;

create or replace function stored_blocks() returns int8range language sql stable parallel safe security definer
  return (select int8range(e.blocks_from, e.latest + 1) from v_extent e);

create or replace function raise_pruned(height bigint, first bigint) returns boolean language plpgsql stable parallel safe
  set search_path = pg_catalog as $$
begin
  raise exception using errcode = 'PT410', message = format(
    'HEIGHT_PRUNED: height %s is pruned: this node has data from height %s on. Use an archive node', height, first);
end $$;

create or replace function raise_ahead(height bigint, latest bigint) returns boolean language plpgsql stable parallel safe
  set search_path = pg_catalog as $$
begin
  raise exception using errcode = 'PT404', message = format(
    'BLOCK_NOT_FOUND: no block is committed at height %s: the latest is %s. Retry when this node has it', height, latest);
end $$;

-- True, or an error. As part of a query they see its snapshot, so pruning cannot come between the check and the read.
-- They run as their owner, so that existing readers need no new grants.
create or replace function require_state(wanted bigint) returns boolean language sql stable parallel safe security definer
  return coalesce((select raise_pruned(wanted, b.height) from beginning b where wanted < b.height), ${NOT_AHEAD});

create or replace function require_block(wanted bigint) returns boolean language sql stable parallel safe security definer
  return coalesce((select raise_pruned(wanted, b.height + 1) from beginning b where wanted <= b.height), ${NOT_AHEAD});
`;
