import { useState } from 'preact/hooks';
import { type Delegation, listDelegations } from '#api/routes/holders/delegations.ts';
import { useQuery } from '../../data/api.ts';
import { inactiveStatusOf, withoutWithdrawable } from '../../data/holders/positions.ts';
import { refreshCount } from '../../data/live.ts';
import { toHref } from '../../data/route.ts';
import { command } from '../../text/commands.ts';
import { shortenBech32, UNKNOWN } from '../../text/format.ts';
import { type Action, Commands } from '../commands.tsx';
import { CursorButton } from '../results/cursor-button.tsx';
import { Failure } from '../results/query-result.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Amount, formatAddress } from '../values.tsx';
import { Unbonding } from './unbonding.tsx';

const PER_PAGE = 25;

const DELEGATOR: Column<Delegation> = {
  name: 'Delegator',
  hasLabel: false,
  cell: ({ delegator }) => <Address value={delegator} />,
};
const VALIDATOR: Column<Delegation> = {
  name: 'Validator',
  hasLabel: false,
  cell: (row) => <Address value={row.validator} name={row.validator_name ?? ''} status={inactiveStatusOf(row)} />,
};
const COLUMNS: readonly Column<Delegation>[] = [
  { name: 'Value', class: 'end', cell: ({ value }) => <Amount value={value} /> },
  {
    name: 'Unbonding',
    cell: ({ entries }) =>
      entries.length === 0 ? UNKNOWN : entries.map((entry, i) => <Unbonding key={i} {...entry} />),
  },
  { name: 'Withdrawable', class: 'end', cell: ({ withdrawable }) => <Amount value={withdrawable} /> },
  {
    name: 'Own votes',
    cell: ({ votes }) => (votes.length === 0 ? UNKNOWN : votes.map((vote) => <Vote key={vote.id} {...vote} />)),
  },
];

export const DELEGATOR_COLUMNS: readonly Column<Delegation>[] = [DELEGATOR, ...COLUMNS];

/** The delegations in which an address has this side. It shows nothing if there are none. */
export function Delegations({ address, side }: { address: string; side: 'delegator' | 'validator' }) {
  const [cursor, setCursor] = useState<string>();
  const { value, error } = useQuery(
    listDelegations,
    { [side]: address, cursor, per_page: PER_PAGE },
    refreshCount.value,
  );
  if (value === undefined && error !== undefined) return <Failure error={error} />;
  const rows = value?.delegations.map((one) => withoutWithdrawable(one, value.height)) ?? [];
  if (rows.length === 0 && (cursor ?? value?.next_cursor) === undefined) return null;
  return (
    <section>
      <header class="title">
        <h2>{side === 'delegator' ? 'Delegations' : 'Delegators'}</h2>
        <CursorButton current={cursor} next={value?.next_cursor} onChange={setCursor} />
      </header>
      <Table
        rows={rows}
        keyOf={(row) => row.delegator + row.validator}
        columns={side === 'delegator' ? [VALIDATOR, ...COLUMNS] : DELEGATOR_COLUMNS}
      />
      {side === 'delegator' && <Commands actions={rows.map(toWithdrawal)} />}
    </section>
  );
}

function toWithdrawal({ delegator, validator, withdrawable }: Delegation): Action | false {
  return (
    withdrawable !== '0' && [
      `Withdraw from ${shortenBech32(formatAddress(validator))}`,
      command`stake withdraw KEY ${validator}`,
      { kind: 'withdraw', validator, delegator },
    ]
  );
}

function Vote({ id, option }: Delegation['votes'][number]) {
  return (
    <div>
      <a href={toHref('referendum', id)}>
        {option} on referendum {id}
      </a>
    </div>
  );
}
