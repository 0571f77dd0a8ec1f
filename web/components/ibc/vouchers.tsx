import { listTokenBalances } from '#api/routes/ibc.ts';
import { forwardSource } from '../../data/lists/route-sources.ts';
import { isBlank, useList } from '../../data/lists/use-list.ts';
import { List } from '../results/list.tsx';
import { Table } from '../table.tsx';
import { Amount, ChainText, Hex } from '../values.tsx';

/** The tokens of other chains that an account holds. It shows nothing if there are none. */
export function Vouchers({ address }: { address: string }) {
  const source = forwardSource(
    listTokenBalances,
    ({ cursor, per_page }) => ({ address, cursor, limit: per_page }),
    ({ balances }) => balances.filter(({ denom }) => denom !== 'upokt'),
    { cursorOf: ({ denom }) => denom },
  );
  const list = useList('vouchers', source);
  if (isBlank(list)) return null;
  return (
    <section>
      <h2>IBC vouchers</h2>
      <List list={list} what="vouchers">
        {(vouchers) => (
          <Table
            rows={vouchers}
            keyOf={({ denom }) => denom}
            columns={[
              { name: 'Path', class: 'written', cell: ({ path }) => <ChainText value={path} /> },
              { name: 'Name', cell: ({ denom }) => <Hex value={denom} what="voucher name" /> },
              { name: 'Balance', class: 'end', cell: ({ amount, denom }) => <Amount value={amount} denom={denom} /> },
            ]}
          />
        )}
      </List>
    </section>
  );
}
