import { type getHolding, REWARD_CHANGES, type Rewards } from '../../../actors/pocket/api/routes/explorer.ts';
import type { ResponseOf } from '../../../actors/pocket/api/routes/route.ts';
import { formatMinute, formatNumber } from '../../text/format.ts';
import { type Entry, Properties } from '../properties.tsx';
import { Amount } from '../values.tsx';

const LOCKED_PARTS = [
  ['Delegated', 'delegated'],
  ['Unbonding', 'unbonding'],
  ['Staked', 'staked'],
  ['Referendum deposits', 'deposits'],
] as const;

/** What an account owns, and what staking has earned it. */
export function Holding({ holding }: { holding: ResponseOf<typeof getHolding> }) {
  const { total, balance, delegated, delegation_rewards: gain, proposer_rewards: paid } = holding;
  const locked = LOCKED_PARTS.filter(([, field]) => holding[field] !== '0');
  const entries: (Entry | false)[] = [
    locked.length > 0 && ['Balance', <Amount key="balance" value={balance} />],
    ...locked.map(([name, field]): Entry => [name, <Amount key={field} value={holding[field]} />]),
    (delegated !== '0' || gain.amount !== '0') && ['Rewards less slashes', <Earned key="gain" {...gain} />],
    paid.amount !== '0' && ['Validator rewards', <Earned key="paid" {...paid} />],
  ];
  return (
    <section aria-label="Holding">
      <h2>{locked.length > 0 ? 'Total holding' : 'Balance'}</h2>
      <p class="huge">
        <Amount value={total} />
      </p>
      {entries.some(Boolean) && (
        <>
          <Properties entries={entries} />
          <Definitions />
        </>
      )}
    </section>
  );
}

function Earned({ amount, after_height, after_time_ms }: Rewards) {
  const since = after_height === 0 ? 'genesis' : `block ${formatNumber(after_height)} (${formatMinute(after_time_ms)})`;
  return (
    <>
      <Amount value={amount} /> <span class="soft">since {since}</span>
    </>
  );
}

function Definitions() {
  return (
    <details class="definitions">
      <summary>How these figures are counted</summary>
      <p>
        A stake counts for its output address, which gets it back. The total lacks the stakes of applications,
        servicers, gateways and fishermen at other addresses.
      </p>
      <p>
        Rewards less slashes are what the delegations have gained after commission, whether withdrawn or not. They need
        no claim, because they raise a delegation's value. Validator rewards are paid to the balance, and include
        commission. Neither comes on top of the total.
      </p>
      <p>
        A sum begins after genesis if this node lacks the earlier blocks, or if it would need more than{' '}
        {formatNumber(REWARD_CHANGES)} of the account's balance changes.
      </p>
    </details>
  );
}
