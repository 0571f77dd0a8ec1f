import { useEffect, useMemo, useState } from 'preact/hooks';
import { getHolding, type Rewards } from '#api/routes/holders/explorer.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import type { CodedError } from '#runtime/errors.ts';
import { api } from '../../data/api.ts';
import { addEarlierRewards, dailyRate } from '../../data/holders/rewards.ts';
import { blocks } from '../../data/live.ts';
import { formatAmount } from '../../data/network-text.ts';
import { formatMinute, formatNumber } from '../../text/format.ts';
import { Amount } from '../values.tsx';

interface EarnedProps {
  readonly address: string;
  readonly holding: ResponseOf<typeof getHolding>;
  readonly field: 'delegation_rewards' | 'proposer_rewards';
}

/** A sum of rewards with its period. Once the reader extends it into the past, it no longer follows new blocks. */
export function Earned({ address, holding, field }: EarnedProps) {
  const [extended, setExtended] = useState<{ sum: Rewards; end: number } | null>(null);
  const [isReading, setReading] = useState(false);
  const [note, setNote] = useState('');
  const [requests] = useState(() => new AbortController());
  useEffect(() => () => requests.abort(), []);
  const { sum, end } = extended ?? { sum: holding[field], end: holding.height };
  const { amount, after_height, after_time_ms } = sum;
  const since = after_height === 0 ? 'genesis' : `block ${formatNumber(after_height)} (${formatMinute(after_time_ms)})`;
  // With a reward in every block, the sum covers only hours, and says little without a rate.
  const rate = useMemo(() => dailyRate(holding[field], blocks.value[0]?.timestamp_ms ?? 0), [holding, field]);

  async function extend(): Promise<void> {
    const read = async (height: number) =>
      (await api.call(getHolding, { address, height }, { signal: requests.signal }))[field];
    setReading(true);
    try {
      const hasMore = await addEarlierRewards(sum, read, (next) => setExtended({ sum: next, end }));
      setNote(hasMore ? '' : 'This node cannot go further back.');
    } catch (error) {
      setNote((error as CodedError).message);
    }
    setReading(false);
  }

  return (
    <>
      <Amount value={amount} />{' '}
      <span class="soft">
        since {since}
        {extended && `, up to block ${formatNumber(end)}`}
        {!extended && rate !== null && `, about ${formatAmount(rate)} a day`}
      </span>{' '}
      {after_height > 0 && (
        <>
          <button type="button" disabled={isReading} onClick={extend}>
            Add earlier rewards
          </button>{' '}
          <span class="soft" role="status">
            {note}
          </span>
        </>
      )}
    </>
  );
}
