import type { Transfer } from '#api/routes/ibc-transfers.ts';
import { formatPacketId, nameState } from '#api/text/transfers.ts';
import { toHref } from '../../data/route.ts';

/** Only a delivered transfer is green. */
const TONES: Readonly<Record<string, string>> = {
  delivered: 'up',
  pending: 'warn',
  refused: 'down',
  timed_out: 'down',
};

/** One tag for each state that these transfers are in. */
export function TransferStates({ transfers = [] }: { transfers: readonly Transfer[] | undefined }) {
  const tones = new Map(transfers.map((one) => [nameState(one), TONES[one.state] ?? '']));
  return (
    <>
      {[...tones].map(([name, tone]) => (
        <span key={name} class={`tag result transfer-state ${tone}`}>
          {name}
        </span>
      ))}
    </>
  );
}

export function PacketLink({ direction, ...packet }: Pick<Transfer, 'direction' | 'channel_id' | 'sequence'>) {
  return (
    <a href={toHref('transfer', formatPacketId(packet), { direction })}>
      <code>{formatPacketId(packet)}</code>
    </a>
  );
}
