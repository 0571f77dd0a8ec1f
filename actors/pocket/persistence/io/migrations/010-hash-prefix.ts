import type { Migration } from './migration.ts';

/**
 * Every transaction goes to another page of the index of hashes, so what a block costs grows with the size of that index. By their first
 * seven bytes it has less than two fifths of the size. That no transaction is committed twice is the ledger's rule; it needs no constraint.
 *
 * Whoever looks for a hash names both its prefix and all of it, and so uses either index: a table of more than 2 GB, some five million
 * transactions, keeps the one it has, because to build another would take longer than a start may.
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
