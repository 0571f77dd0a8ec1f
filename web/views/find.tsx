import { useEffect } from 'preact/hooks';
import { isOutage } from '#api/client/errors.ts';
import { getBlock } from '#api/routes/blocks.ts';
import { search } from '#api/routes/search.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { CodedError } from '#runtime/errors.ts';
import { Title } from '../components/frame/title.tsx';
import { Failure, Loading } from '../components/results/query-result.tsx';
import { Hex } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import { type Route, toHref } from '../data/route.ts';
import { useWaiting } from '../data/use-waiting.ts';

const NOT_FOUND = new CodedError(
  'HASH_UNKNOWN',
  'No committed transaction or block has this hash. This page opens it if it is committed later.',
);

/** Redirects to the transaction, block or voucher with this hash. Searches again after every block. */
export function Find({ id: hash }: Route) {
  const transaction = useQuery(getTx, { hash }, refreshCount.value);
  const block = useQuery(getBlock, { hash }, refreshCount.value);
  const isMissing = transaction.error !== undefined && block.error !== undefined;
  const hasVoucher = !!useQuery(search, isMissing ? { prefix: hash } : null).value?.vouchers.length;
  const waiting = useWaiting(hash, isMissing && transaction.error?.code === 'TX_NOT_FOUND');
  const target =
    transaction.value || waiting
      ? toHref('transaction', hash)
      : block.value
        ? toHref('block', block.value.block.block_header.height)
        : hasVoucher
          ? toHref('search', '', { prefix: hash })
          : undefined;
  useEffect(() => {
    if (target !== undefined) location.replace(target);
  }, [target]);
  const errors = [transaction.error, block.error];
  return (
    <>
      <Title>Search</Title>
      <p class="lead">
        <Hex value={hash} what="hash" isWhole />
      </p>
      {errors.includes(undefined) || waiting !== null ? (
        <Loading what="search results" />
      ) : (
        <Failure error={errors.find(isOutage) ?? NOT_FOUND} />
      )}
    </>
  );
}
