import { isOutage } from '#api/client/errors.ts';
import { getTransfer, type Transfer } from '#api/routes/ibc-transfers.ts';
import { formatPacketId, parsePacketId } from '#api/text/transfers.ts';
import { Title } from '../components/frame/title.tsx';
import { Timeline } from '../components/ibc/timeline.tsx';
import { TransferStates } from '../components/ibc/transfer-state.tsx';
import { Properties } from '../components/properties.tsx';
import { Empty, Failure, Loading } from '../components/results/query-result.tsx';
import { ChainText, Hex } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';

/** The packet with an ID such as `channel-0/5`. Each direction counts for itself, so without one it shows both. */
export function TransferView({ id, params: { direction } }: Route) {
  const packet = parsePacketId(id);
  const wantsOut = direction !== 'in';
  const wantsIn = direction !== 'out';
  const sent = useQuery(getTransfer, packet && wantsOut ? { ...packet, direction: 'out' } : null, refreshCount.value);
  const received = useQuery(getTransfer, packet && wantsIn ? { ...packet, direction: 'in' } : null, refreshCount.value);
  const queries = [...(wantsOut ? [sent] : []), ...(wantsIn ? [received] : [])];
  const transfers = queries.flatMap(({ value }) => value ?? []);
  const errors = queries.flatMap(({ error }) => error ?? []);
  return (
    <>
      <Title>{packet ? `IBC transfer ${formatPacketId(packet)}` : 'IBC transfer'}</Title>
      {transfers.map((transfer) => (
        <Contents key={transfer.direction} {...transfer} />
      ))}
      {packet === null ? (
        <Empty>A packet is named by its channel and its number, such as channel-0/5.</Empty>
      ) : (
        transfers.length === 0 &&
        (errors.length < queries.length ? (
          <Loading what="transfer" />
        ) : (
          <Failure error={errors.find(isOutage) ?? errors.at(-1)!} />
        ))
      )}
    </>
  );
}

function Contents(transfer: Transfer) {
  const { direction, tokens, counterparty_channel_id } = transfer;
  const title = direction === 'in' ? 'Incoming' : 'Outgoing';
  return (
    <section aria-label={title}>
      <header class="title">
        <h2>{title}</h2>
        <TransferStates transfers={[transfer]} />
      </header>
      <Timeline transfer={transfer} />
      <Properties
        entries={[
          tokens !== null && ['Token', <ChainText key="path" value={tokens.path} />],
          tokens !== null &&
            tokens.denom !== 'upokt' && [
              'Voucher',
              <Hex key="denom" value={tokens.denom} what="voucher name" isWhole />,
            ],
          !!tokens?.memo && ['Memo', <ChainText key="memo" value={tokens.memo} />],
          ['Channel on the other chain', <ChainText key="channel" value={counterparty_channel_id} />],
        ]}
      />
    </section>
  );
}
