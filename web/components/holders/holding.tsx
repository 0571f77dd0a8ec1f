import { useRef, useState } from 'preact/hooks';
import { getHolding, REWARD_CHANGES } from '#api/routes/holders/explorer.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { isPoolAddress } from '#api/text/recipient.ts';
import { api, useQuery } from '../../data/api.ts';
import { networkId, summaryCount } from '../../data/live.ts';
import { formatNumber } from '../../text/format.ts';
import { type Entry, Properties } from '../properties.tsx';
import { QueryResult } from '../results/query-result.tsx';
import { Amount } from '../values.tsx';
import { Earned } from './earned.tsx';
import { Pool } from './pool.tsx';
import { Proof } from './proof.tsx';
import { OwnedValidators } from './validators.tsx';

const LOCKED_PARTS = [
  ['Delegated', 'delegated'],
  ['Not yet withdrawn', 'unbonding'],
  ['Staked', 'staked'],
  ['Referendum deposits', 'deposits'],
] as const;

type Figures = ResponseOf<typeof getHolding>;

interface HoldingProps {
  readonly address: string;
  readonly balance: string;
}

/** What an address owns, and what staking has earned it. */
export function Holding(props: HoldingProps) {
  return isPoolAddress(props.address) ? (
    <Pool address={props.address} />
  ) : (
    <AccountHolding key={props.address} {...props} />
  );
}

function AccountHolding({ address, balance }: HoldingProps) {
  // It costs the node far more than a balance, so it is not read for every block. Rewards can change a balance that often.
  const isRewarded = useRef(false);
  const query = useQuery(getHolding, { address }, `${summaryCount.value} ${isRewarded.current || balance}`);
  isRewarded.current = (query.value?.proposer_rewards.amount ?? '0') !== '0';
  const [refreshed, setRefreshed] = useState<Figures | null>(null);
  async function refresh(): Promise<Figures> {
    const holding = await api.call(getHolding, { address });
    setRefreshed(holding);
    return holding;
  }
  return (
    <>
      {query.value === undefined && query.error !== undefined && (
        <Properties entries={[['Balance', <Amount key="balance" value={balance} />]]} />
      )}
      <QueryResult query={query} what="holding">
        {(loaded) => {
          const shown = refreshed !== null && refreshed.height > loaded.height ? refreshed : loaded;
          return (
            <>
              <Parts address={address} holding={shown} />
              {networkId.value !== null && (
                <Proof networkId={networkId.value} address={address} shown={shown} refresh={refresh} />
              )}
            </>
          );
        }}
      </QueryResult>
      {(query.value?.staked ?? '0') !== '0' && <OwnedValidators address={address} />}
    </>
  );
}

function Parts({ address, holding }: { address: string; holding: Figures }) {
  const { balance, delegated, staked, delegation_rewards: gain, proposer_rewards: paid } = holding;
  const locked = LOCKED_PARTS.filter(([, field]) => holding[field] !== '0');
  // The node's own total could differ from the balance that a seal is about.
  const total = String(locked.reduce((sum, [, field]) => sum + BigInt(holding[field]), BigInt(balance)));
  const entries: (Entry | false)[] = [
    locked.length > 0 && ['Balance', <Amount key="balance" value={balance} />],
    ...locked.map(([name, field]): Entry => [name, <Amount key={field} value={holding[field]} />]),
    (delegated !== '0' || gain.amount !== '0') && [
      'Rewards less slashes',
      <Earned key="gain" address={address} holding={holding} field="delegation_rewards" />,
    ],
    (paid.amount !== '0' || (staked !== '0' && paid.after_height > 0)) && [
      'Validator rewards',
      <Earned key="paid" address={address} holding={holding} field="proposer_rewards" />,
    ],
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
