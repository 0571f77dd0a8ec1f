import { listBalanceChanges, type RewardDay } from '#api/routes/holders/balance-changes.ts';
import { api } from '../../data/api.ts';
import { type ChangeRow, dayOf, isRewardDay } from '../../data/changes/change-rows.ts';
import type { ChangeRequest } from '../../data/changes/changes.ts';
import { toHref } from '../../data/route.ts';
import { formatCount, formatNumber } from '../../text/format.ts';
import { type Column, Table } from '../table.tsx';
import { Address, Amount, Height, Hex, Memo, Time } from '../values.tsx';
import { Change, counterpartyOf, Reason } from './change-cells.tsx';

const utcDay = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeZone: 'UTC' });

export const readChanges = (request: ChangeRequest) => api.call(listBalanceChanges, request);

const WHEN: readonly Column<ChangeRow>[] = [
  { name: 'Block', class: 'end', cell: ({ height }) => <Height value={height} /> },
  { name: 'Age', hasLabel: false, cell: ({ timestamp_ms }) => <Time atMs={timestamp_ms} /> },
  {
    name: 'Transaction',
    hasLabel: false,
    cell: (row) => !isRewardDay(row) && row.hash && <Hex value={row.hash} what="hash" view="transaction" />,
  },
];
const ACCOUNT: Column<ChangeRow> = {
  name: 'Account',
  cellClass: 'party',
  cell: ({ address }) => (address === '' ? <span class="soft">several</span> : <Address value={address} />),
};
const EFFECT: readonly Column<ChangeRow>[] = [
  { name: 'Counterparty', cellClass: 'party', cell: (row) => !isRewardDay(row) && counterpartyOf(row) },
  { name: 'Change', class: 'end sum', hasLabel: false, cell: (row) => <Change {...row} /> },
];
const BALANCE: Column<ChangeRow> = {
  name: 'Balance after block',
  class: 'end after',
  cell: ({ balance }) => balance && <Amount value={balance} />,
};

/** @param of the account, or empty for all accounts */
export function ChangeTable({ rows, of }: { rows: readonly ChangeRow[]; of: string }) {
  const reason: Column<ChangeRow> = {
    name: 'Reason',
    hasLabel: false,
    cellClass: 'written reason',
    cell: (row) =>
      isRewardDay(row) ? (
        <Rewards day={row} of={of} />
      ) : (
        <>
          <Reason {...row} />
          <Memo value={row.memo} />
        </>
      ),
  };
  return (
    <div class="changes">
      <Table
        rows={rows}
        columns={[...WHEN, reason, ...(of ? [] : [ACCOUNT]), ...EFFECT, ...(rows[0]?.balance ? [BALANCE] : [])]}
        keyOf={(row) => (isRewardDay(row) ? dayOf(row) : row.cursor)}
        empty="No balance changes."
      />
    </div>
  );
}

/** A page can end within a day, so the row names the blocks that it covers. */
function Rewards({ day, of }: { day: RewardDay; of: string }) {
  const { count, first_height, timestamp_ms } = day;
  const filter = { reason: 'block_reward', from: dayOf(day), to: dayOf(day) };
  return (
    <>
      Validator rewards, {utcDay.format(timestamp_ms)} (UTC)
      <small class="soft folded">
        <a href={toHref('balances', of, filter)}>{formatCount(count, 'reward')}</a>
        {count > 1 && ` since block ${formatNumber(first_height)}`}
      </small>
    </>
  );
}
