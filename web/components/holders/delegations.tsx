import { type Delegation, listDelegations } from '#api/routes/holders/delegations.ts';
import { inactiveStatusOf, withoutWithdrawable } from '../../data/holders/positions.ts';
import { forwardSource } from '../../data/lists/route-sources.ts';
import { isBlank, useList } from '../../data/lists/use-list.ts';
import { formatAddress } from '../../data/network-text.ts';
import { toHref } from '../../data/route.ts';
import { command } from '../../text/commands.ts';
import { shortenBech32, UNKNOWN } from '../../text/format.ts';
import { type Action, Commands } from '../commands.tsx';
import { List } from '../results/list.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Amount } from '../values.tsx';
import { Unbonding } from './unbonding.tsx';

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
  const source = forwardSource(
    listDelegations,
    (paging) => ({ [side]: address, ...paging }),
    ({ delegations, height }) => delegations.map((one) => withoutWithdrawable(one, height)),
    { cursorOf: ({ delegator, validator }) => delegator + validator },
  );
  const name = side === 'delegator' ? 'delegations' : 'delegators';
  const list = useList(name, source);
  if (isBlank(list)) return null;
  return (
    <section>
      <h2>{side === 'delegator' ? 'Delegations' : 'Delegators'}</h2>
      <List list={list} what={name}>
        {(rows) => (
          <>
            <Table
              rows={rows}
              keyOf={(row) => row.delegator + row.validator}
              columns={side === 'delegator' ? [VALIDATOR, ...COLUMNS] : DELEGATOR_COLUMNS}
            />
            {side === 'delegator' && <Commands actions={rows.map(toWithdrawal)} />}
          </>
        )}
      </List>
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
