import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import { formatAmount } from '../../data/network-text.ts';
import { reasonName } from '../../text/message.ts';
import { Address, Amount, ChainText } from '../values.tsx';

export function Reason({ reason, detail }: Pick<BalanceEntry, 'reason' | 'detail'>) {
  return (
    <>
      {reasonName(reason)}{' '}
      {detail && (
        <span class="soft">
          {reason.startsWith('deposit') && 'referendum '}
          <ChainText value={detail} />
        </span>
      )}
    </>
  );
}

export function counterpartyOf({
  foreign_address,
  counterparty,
}: Pick<BalanceEntry, 'foreign_address' | 'counterparty'>) {
  if (!foreign_address) return counterparty !== '' && <Address value={counterparty} />;
  return (
    <span class="excerpt">
      <ChainText value={foreign_address} />
    </span>
  );
}

/** An amount with its sign, or the stake that was burned instead. */
export function Change({ amount, denom, burned = '0' }: { amount: string; denom?: string; burned?: string }) {
  if (burned !== '0') return <span class="tag down">{formatAmount(burned)} of stake burned</span>;
  const isCredit = BigInt(amount) > 0n;
  return (
    <span class={isCredit ? 'change received' : 'change'}>
      {isCredit && '+'}
      <Amount value={amount} denom={denom} />
    </span>
  );
}
