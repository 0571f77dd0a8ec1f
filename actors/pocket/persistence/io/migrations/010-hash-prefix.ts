import type { Migration } from './migration.ts';

/**
 * Each transaction touches a different page of the hash index, so the cost of a block grows with the size of that
 * index. Indexing only the first seven bytes shrinks it to under two fifths. No unique constraint is needed, because
 * the ledger prevents duplicate transactions.
 *
 * Lookups specify both the prefix and the full hash, so they work with either index. A table above 2 GB (about five
 * million transactions) keeps its old index, because building a new one would exceed the startup time limit.
 */
export const hashPrefix: Migration = {
  version: 10,
  name: 'hash-prefix',
  sql: `
do $$ begin
  if pg_relation_size('tx') <= 2e9 then
    create index tx_hash_prefix on tx (substr(hash, 1, 7));
    alter table tx drop constraint tx_hash_key;
  end if;
end $$;

create or replace function transaction_by_hash(transaction_hash text) returns setof v_transactions
  language sql stable begin atomic
  select v.* from v_transactions v join tx t on t.height = v.height and t.index = v.index
  where substr(t.hash, 1, 7) = substr(decode(transaction_hash, 'hex'), 1, 7) and t.hash = decode(transaction_hash, 'hex');
end;
`,
};
