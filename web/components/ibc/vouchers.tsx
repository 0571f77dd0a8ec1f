import { type IbcSummary, listTokenBalances } from '#api/routes/ibc.ts';
import { forwardSource } from '../../data/lists/route-sources.ts';
import { isBlank, useList } from '../../data/lists/use-list.ts';
import { List } from '../results/list.tsx';
import { type Column, Table } from '../table.tsx';
import { Amount, ChainText, Hex } from '../values.tsx';

/** For a table of the vouchers that exist on this chain. */
export const SUPPLY_COLUMNS: readonly Column<IbcSummary['denoms'][number]>[] = [
  { name: 'Path', class: 'written', cell: ({ path }) => <ChainText value={path} /> },
  { name: 'Name', cell: ({ denom }) => <Hex value={denom} what="voucher name" /> },
  { name: 'Supply', class: 'end', cell: ({ supply, denom }) => <Amount value={supply} denom={denom} /> },
];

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
