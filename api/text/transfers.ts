/** The words for the state of an IBC transfer, which the page and the commands share. */

interface PacketId {
  readonly channel_id: string;
  readonly sequence: string;
}

/** These fields of a transfer in the API. */
interface State {
  readonly direction: string;
  readonly state: string;
  readonly refunded: boolean | null;
  readonly overdue: boolean;
}

/** Why a Potoroo network refuses tokens. Other chains send their own text. */
const REASONS: ReadonlyMap<string, string> = new Map([
  ['IBC_DATA_INVALID', 'the packet is not a valid token transfer'],
  ['IBC_RECEIVER_INVALID', 'the receiver is not an account of the receiving chain'],
  ['IBC_AMOUNT_INVALID', "the amount exceeds a rate limit, the channel's escrow or the largest supply"],
  ['IBC_RATE_LIMITED', "the amount exceeds the channel's rate limit"],
]);

/** Reads `channel-0/5`, as a receipt names a packet. */
export function parsePacketId(text: string): PacketId | null {
  const [, channel_id, sequence] = /^(channel-\d{1,20})\/([1-9]\d{0,19})$/.exec(text) ?? [];
  return channel_id === undefined || sequence === undefined ? null : { channel_id, sequence };
}

export function formatPacketId({ channel_id, sequence }: PacketId): string {
  return `${channel_id}/${sequence}`;
}

/** A few words, such as `timed out, refunded`. */
export function nameState({ state, refunded, overdue }: State): string {
  if (overdue) return 'pending, past its timeout';
  if (state === 'unknown') return 'outcome unknown';
  return `${state.replace('_', ' ')}${refunded ? ', refunded' : ''}`;
}

/** What a reason means, or null if it is another chain's own text. */
export function explainReason(reason: string): string | null {
  return REASONS.get(reason) ?? null;
}

/** What the state means for the holder. It has no text from a chain. */
export function explainState({ direction, state, overdue }: State): string {
  if (direction === 'in')
    return state === 'delivered'
      ? 'The receiver has the tokens.'
      : 'This chain refused the tokens. The sending chain refunds them when a relayer reports that.';
  switch (state) {
    case 'pending':
      return overdue
        ? 'Its timeout has passed, and no relayer has reported the outcome. Unless it arrived in time, a relayer can now get the refund.'
        : 'The tokens have left the account. No relayer has reported the outcome yet.';
    case 'delivered':
      return 'The other chain accepted the tokens.';
    case 'refused':
      return 'The other chain refused the tokens, and the sender has them back. The fee is not refunded.';
    case 'timed_out':
      return 'The tokens did not arrive in time, and the sender has them back. The fee is not refunded.';
    default:
      return 'It has ended, but this node has no record of how. An archive node may have one.';
  }
}
