import { type Endpoint, voucherAt, withChannel } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import type { IbcChange } from '#chain/ibc/entries.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import { HOLDER } from './cast.ts';

/** An open IBC channel, through which the adversary has received vouchers. */
interface Channel {
  readonly end: Endpoint;
  /** The IBC state with which a simulated chain begins. */
  readonly state: IbcChange[];
  readonly voucher: string;
  /** What a relayer can send, with valid proofs. */
  readonly messages: readonly IbcMessage[];
}

let channel: Channel | undefined;

/** The handshake needs real proofs, so all runs of a thread share its result. */
export function openChannel(): Channel {
  channel ??= handshake();
  return channel;
}

function handshake(): Channel {
  const [end, other] = withChannel();
  const transfer = { receiver: HOLDER.hex, amount: 1_000_000n };
  other.deliver(other.send(transfer));
  const pending = other.send(transfer);
  end.sync();
  const state = (['ibc', 'token'] as const).flatMap((tree) =>
    [...end.chain.values[tree]].map(([key, value]) => ({ tree, key, value })),
  );
  const messages = [end.receive(pending), end.connectionInit(), end.channelInit(), end.update()];
  return { end, state, voucher: voucherAt(end), messages };
}
