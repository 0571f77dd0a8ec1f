import { useState } from 'preact/hooks';
import { listTokenBalances } from '#api/routes/ibc.ts';
import { useQuery } from '../../data/api.ts';
import { refreshCount } from '../../data/live.ts';
import { CursorButton } from '../results/cursor-button.tsx';
import { Table } from '../table.tsx';
import { Amount, ChainText, Hex } from '../values.tsx';

const PER_PAGE = 25;

/** The tokens of other chains that an account holds. It shows nothing if there are none. */
export function Vouchers({ address }: { address: string }) {
  const [cursor, setCursor] = useState<string>();
  const request = { address, cursor, limit: PER_PAGE };
  const { value } = useQuery(listTokenBalances, request, refreshCount.value);
  const vouchers = value?.balances.filter(({ denom }) => denom !== 'upokt') ?? [];
  if (vouchers.length === 0 && cursor === undefined) return null;
  return (
    <section>
      <header class="title">
        <h2>IBC vouchers</h2>
        <CursorButton current={cursor} next={value?.next_cursor} onChange={setCursor} />
      </header>
      <Table
        rows={vouchers}
        keyOf={({ denom }) => denom}
        columns={[
          { name: 'Path', class: 'written', cell: ({ path }) => <ChainText value={path} /> },
          { name: 'Name', cell: ({ denom }) => <Hex value={denom} what="voucher name" /> },
          { name: 'Balance', class: 'end', cell: ({ amount, denom }) => <Amount value={amount} denom={denom} /> },
        ]}
      />
    </section>
  );
}
