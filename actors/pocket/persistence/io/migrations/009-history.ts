import type { Migration } from './migration.ts';

/**
 * The transactions of an address, newest first. `transactions_of` sorts its whole history, while an explorer shows one
 * page and reloads it with every block.
 */
export const history: Migration = {
  version: 9,
  name: 'history',
  sql: `
-- Where the latest transactions are that an address sent or received, at most so many: read from the ends of two indexes.
create function latest_of(address text, most bigint) returns table (height bigint, index integer)
  language sql stable begin atomic
  select l.height, l.index from (
    (select t.height, t.index from tx t where t.signer = decode(address, 'hex')
      order by t.height desc, t.index desc limit most)
    union
    (select t.height, t.index from tx t where t.recipient = decode(address, 'hex')
      order by t.height desc, t.index desc limit most)) l
  order by l.height desc, l.index desc limit most;
end;

-- Every balance that an address had, by the height from which on it had it.
create function balances_of(account_address text) returns table (height bigint, amount numeric)
  language sql stable begin atomic
  select a.height, a.amount from account a where a.address = decode(account_address, 'hex');
end;
`,
};
