import { type RankedValidator, stakeOf } from '../../data/holders/ranking.ts';
import { acceptsDelegations, isEarning, useValidators } from '../../data/holders/validators.ts';
import { acceptsWallets } from '../../data/live.ts';
import { openWallet } from '../../data/wallet.ts';
import { formatNumber, formatShare, orUnknown } from '../../text/format.ts';
import { type Column, Table } from '../table.tsx';
import { Address, Amount } from '../values.tsx';
import { Commission } from './commission.tsx';
import {
  findPerformance,
  PerformanceNote,
  type PerformanceQuery,
  Uptime,
  usePerformance,
  Yield,
} from './performance.tsx';
import { StakingStatus } from './staking-status.tsx';

type ValidatorColumn = Column<RankedValidator>;

const LEADING_COLUMNS: readonly ValidatorColumn[] = [
  { name: 'Rank', class: 'rank', hasLabel: false, cell: ({ rank }) => orUnknown(rank, formatNumber) },
  {
    name: 'Validator',
    cellClass: 'who',
    hasLabel: false,
    sort: { key: 'name', isDescending: false, read: ({ name }) => name || null },
    cell: (actor) => (
      <>
        <Address value={actor.address} name={actor.name ?? ''} status="" />{' '}
        {actor.canHalt && <HaltingMark isAlone={actor.canHaltAlone} />}
        {!isEarning(actor) && <StakingStatus actor={actor} />}
      </>
    ),
  },
  {
    name: 'Voting power',
    class: 'end',
    sort: { key: 'power', isDescending: true, read: ({ voting_power = '0' }) => BigInt(voting_power) },
    cell: ({ powerShare }) => orUnknown(powerShare, formatShare),
  },
  {
    name: 'Stake',
    class: 'end stake optional',
    sort: { key: 'stake', isDescending: true, read: stakeOf },
    cell: (actor) => <Amount value={String(stakeOf(actor))} />,
  },
];

const COMMISSION: ValidatorColumn = {
  name: 'Commission',
  class: 'end',
  sort: { key: 'commission', isDescending: false, read: (one) => one.pending_commission ?? one.commission ?? null },
  cell: (actor) => <Commission {...actor} />,
};

const DELEGATE: ValidatorColumn = {
  name: 'Action',
  class: 'end action',
  hasLabel: false,
  cell: (actor) =>
    acceptsDelegations(actor) &&
    actor.paused_height < 0 && (
      <button type="button" onClick={() => openWallet({ kind: 'delegate', validator: actor.address })}>
        Delegate
      </button>
    ),
};

/** The columns about delegation appear only if one of the validators has a profile. */
export function validatorColumns(
  validators: readonly RankedValidator[],
  performance: PerformanceQuery,
): ValidatorColumn[] {
  const figure = (name: 'uptime' | 'annual_yield') => (one: RankedValidator) =>
    findPerformance(performance, one.address)?.[name] ?? null;
  const uptime: ValidatorColumn = {
    name: 'Uptime',
    class: 'end',
    sort: { key: 'uptime', isDescending: true, read: figure('uptime') },
    cell: ({ address }) => <Uptime performance={performance} address={address} />,
  };
  if (validators.every(({ commission }) => commission === undefined)) return [...LEADING_COLUMNS, uptime];
  const annualYield: ValidatorColumn = {
    name: 'Annual yield',
    class: 'end',
    sort: { key: 'yield', isDescending: true, read: (one) => (isEarning(one) ? figure('annual_yield')(one) : null) },
    cell: (validator) => <Yield performance={performance} validator={validator} />,
  };
  return [...LEADING_COLUMNS, uptime, COMMISSION, annualYield, ...(acceptsWallets.value ? [DELEGATE] : [])];
}

export function HaltingMark({ isAlone }: { isAlone: boolean }) {
  if (isAlone)
    return (
      <span class="tag warn" title="It has at least a third of the voting power">
        can halt the chain
      </span>
    );
  return (
    <span class="tag warn" title="One of the largest validators, which together can halt the chain">
      top third
    </span>
  );
}

/** Some of the validators. */
export function ValidatorTable({ validators }: { validators: readonly RankedValidator[] }) {
  const performance = usePerformance();
  const columns = validatorColumns(validators, performance);
  return (
    <>
      <Table class="ranking" rows={validators} columns={columns} keyOf={({ address }) => address} />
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
