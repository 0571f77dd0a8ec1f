import type { StakedActor } from '../../../actors/pocket/api/routes/actors.ts';
import { powerShareOf } from '../../data/labels.ts';
import { useValidators } from '../../data/validators.ts';
import { formatShare, orUnknown } from '../../text/format.ts';
import { type Column, Table } from '../table.tsx';
import { Address, Amount } from '../values.tsx';
import { Commission } from './commission.tsx';
import { PerformanceNote, Uptime, usePerformance, Yield } from './performance.tsx';
import { StakingStatus } from './staking-status.tsx';

/** The columns about delegation appear only if one of the validators has a profile. */
export function ValidatorTable({ validators }: { validators: readonly StakedActor[] }) {
  const performance = usePerformance();
  const columns: Column<StakedActor>[] = [
    { name: 'Validator', hasLabel: false, cell: ({ address, name }) => <Address value={address} name={name ?? ''} /> },
    { name: 'Status', hasLabel: false, cell: (actor) => <StakingStatus actor={actor} /> },
    { name: 'Voting power', class: 'end', cell: ({ address }) => orUnknown(powerShareOf(address), formatShare) },
    { name: 'Uptime', class: 'end', cell: ({ address }) => <Uptime performance={performance} address={address} /> },
    { name: 'Self-stake', class: 'end', cell: ({ staked_amount }) => <Amount value={staked_amount} /> },
  ];
  if (validators.some(({ commission }) => commission !== undefined))
    columns.push(
      { name: 'Delegated', class: 'end', cell: ({ delegated_tokens = '0' }) => <Amount value={delegated_tokens} /> },
      { name: 'Commission', cell: (actor) => <Commission {...actor} /> },
      {
        name: 'Annual yield',
        class: 'end',
        cell: ({ address }) => <Yield performance={performance} address={address} />,
      },
    );
  return (
    <>
      <Table rows={validators} columns={columns} keyOf={({ address }) => address} />
      <PerformanceNote performance={performance} />
    </>
  );
}

/** The validators that have this output address. */
export function OwnedValidators({ address }: { address: string }) {
  const owned = (useValidators().value ?? []).filter((one) => one.output_addr === address && one.address !== address);
  if (owned.length === 0) return null;
  return (
    <section aria-label="Own validators">
      <h2>Own validators</h2>
      <ValidatorTable validators={owned} />
    </section>
  );
}
