import type { StakedActor } from '../../../actors/pocket/api/routes/actors.ts';
import { powerShareOf } from '../../data/labels.ts';
import { command } from '../../text/commands.ts';
import { formatShare, orUnknown } from '../../text/format.ts';
import { Commands } from '../commands.tsx';
import { Properties } from '../properties.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Amount } from '../values.tsx';
import { PerformanceNote, Uptime, usePerformance, Yield } from './performance.tsx';
import { Commission } from './profile.tsx';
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

/** A validator's performance, and the commands of its delegators. */
export function ValidatorOffer({
  address,
  commission,
  unstaking_height,
  slashed_until,
  delegated_tokens = '0',
}: StakedActor) {
  const figure = { performance: usePerformance(), address };
  const isOpen = commission !== undefined && unstaking_height < 0 && slashed_until === undefined;
  return (
    <>
      <Properties
        entries={[
          ['Uptime', <Uptime key="uptime" {...figure} />],
          commission !== undefined && ['Annual yield', <Yield key="yield" {...figure} />],
        ]}
      />
      <PerformanceNote {...figure} />
      <Commands
        actions={[
          isOpen && ['Delegate', command`stake delegate KEY ${address} AMOUNT`],
          delegated_tokens !== '0' && ['Undelegate', command`stake undelegate KEY ${address} AMOUNT`],
        ]}
      />
    </>
  );
}
