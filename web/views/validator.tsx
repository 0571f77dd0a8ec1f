import type { StakedActor } from '#api/routes/actors.ts';
import { ParticipationLegend, ParticipationStrip } from '../components/charts/participation.tsx';
import { Commands } from '../components/commands.tsx';
import { Deadline } from '../components/deadline.tsx';
import { Title } from '../components/frame/title.tsx';
import { VotingRecord } from '../components/governance/voting-record.tsx';
import { Commission } from '../components/holders/commission.tsx';
import { Delegators } from '../components/holders/delegators.tsx';
import { PauseNotice } from '../components/holders/pause.tsx';
import { PerformanceNote, Uptime, usePerformance, Yield } from '../components/holders/performance.tsx';
import { StakingStatus } from '../components/holders/staking-status.tsx';
import { Properties } from '../components/properties.tsx';
import { Tile } from '../components/tile.tsx';
import { Address, Amount, ChainText, Hex } from '../components/values.tsx';
import { getSignedShare } from '../data/blocks.ts';
import { acceptsDelegations } from '../data/holders/validators.ts';
import { powerShareOf } from '../data/labels.ts';
import { blocks, isSilent } from '../data/live.ts';
import { formatAmount } from '../data/network-text.ts';
import { isUsed } from '../data/usage.ts';
import { command } from '../text/commands.ts';
import {
  escapeInvisible,
  formatBasisPoints,
  formatCount,
  formatNumber,
  formatPercent,
  formatShare,
  orUnknown,
} from '../text/format.ts';

/** What a holder compares before delegating. */
export function Validator(actor: StakedActor) {
  const { address, name } = actor;
  return (
    <>
      <section class="validator">
        <header class="title">
          <Title>{name ? escapeInvisible(name) : 'Validator'}</Title>
          <span>
            {name && <span class="soft">Validator</span>} <StakingStatus actor={actor} />
          </span>
        </header>
        <p class="lead">
          <Address value={address} name="" status="" isWhole />
        </p>
      </section>
      <Figures {...actor} />
      <Actions {...actor} />
      <LastBlocks address={address} />
      {isUsed('referenda') && <VotingRecord validator={address} />}
      <Delegators {...actor} />
      <Details {...actor} />
    </>
  );
}

function Figures(actor: StakedActor) {
  const { address, commission, pending_commission, voting_power, total_stake = actor.staked_amount } = actor;
  const figure = { performance: usePerformance(), address };
  const terms = commission === undefined ? 'It accepts no delegations' : "Of its delegators' rewards";
  return (
    <section aria-label="Key figures">
      <PauseNotice actor={actor} performance={figure.performance} />
      <div class="figures four">
        <Tile
          name="Voting power"
          note={voting_power === '0' ? 'Not in the validator set' : `${formatAmount(total_stake)} of stake`}
        >
          {orUnknown(powerShareOf(address), formatShare)}
        </Tile>
        <Tile name="Commission" note={pending_commission === undefined ? terms : <Commission {...actor} />}>
          {orUnknown(commission ?? null, formatBasisPoints)}
        </Tile>
        <Tile name="Uptime" note="Share of blocks signed">
          <Uptime {...figure} />
        </Tile>
        <Tile name="Annual yield" note="After commission">
          <Yield performance={figure.performance} validator={actor} />
        </Tile>
      </div>
      <PerformanceNote {...figure} />
    </section>
  );
}

function Actions(actor: StakedActor) {
  const { address: validator, delegated_tokens = '0' } = actor;
  const hasBond = delegated_tokens !== '0';
  return (
    <Commands
      actions={[
        acceptsDelegations(actor) && [
          actor.paused_height < 0 ? 'Delegate' : 'Delegate, although paused',
          command`stake delegate KEY ${validator} AMOUNT`,
          { kind: 'delegate', validator },
        ],
        hasBond && ['Undelegate', command`stake undelegate KEY ${validator} AMOUNT`, { kind: 'undelegate', validator }],
        hasBond && [
          'Redelegate',
          command`stake redelegate KEY ${validator} OTHER AMOUNT`,
          { kind: 'redelegate', validator },
        ],
      ]}
    />
  );
}

function LastBlocks({ address }: { address: string }) {
  const recent = blocks.value;
  const signed = getSignedShare(address, recent);
  const proposed = recent.filter(({ proposer }) => proposer === address).length;
  return (
    <section aria-label="Last blocks">
      <header class="title">
        <h2>Last {formatCount(recent.length, 'block')}</h2>
        <p class="soft number">
          {signed === null ? 'None had to be signed' : `Signed ${formatPercent(signed)}`}, proposed{' '}
          {formatNumber(proposed)}
          {isSilent(address) && ', silent since'}
        </p>
      </header>
      <ParticipationStrip address={address} />
      <ParticipationLegend />
    </section>
  );
}

function Details(actor: StakedActor) {
  const { website, delegated_tokens, delegators, missed_blocks_limit, leader_weight, leads_from, slashed_until } =
    actor;
  return (
    <section>
      <h2>Details</h2>
      <Properties
        entries={[
          // Nobody has checked it, so it is no link.
          !!website && ['Website', <ChainText key="website" value={website} />],
          ['Self-stake', <Amount key="stake" value={actor.staked_amount} />],
          delegated_tokens !== undefined && ['Delegated', <Amount key="delegated" value={delegated_tokens} />],
          delegators !== undefined && ['Delegators, unbonding ones included', formatNumber(delegators)],
          ['Output address', <Address key="output" value={actor.output_addr} isWhole />],
          ['Service URL', <ChainText key="url" value={actor.service_url || 'none'} />],
          ['Hex address', <Hex key="hex" value={actor.address} what="hex address" isWhole />],
          ['Public key', <Hex key="key" value={actor.public_key} what="public key" isWhole />],
          ['Consecutive missed blocks', formatNumber(actor.missed_blocks)],
          missed_blocks_limit !== undefined && ['Slashed at missed blocks', formatNumber(missed_blocks_limit)],
          leader_weight === '0' &&
            leads_from !== undefined && ['Leads from height', <Deadline key="leads" height={leads_from} />],
          slashed_until !== undefined && [
            'Stake can be raised from height',
            <Deadline key="raise" height={slashed_until + 1} />,
          ],
        ]}
      />
    </section>
  );
}
