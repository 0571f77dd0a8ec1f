import type { EventName, TransactionEvent } from '../../../api/routes/events.ts';
import type { Serializable } from '../json.ts';

/** The events that one client subscribed to. */
export interface Subscription {
  readonly events: ReadonlySet<EventName>;
  /** Applies to transactions. An undefined field matches any value. */
  readonly filter: TransactionFilter;
}

export interface TransactionFilter {
  readonly sender?: string | undefined;
  readonly recipient?: string | undefined;
  /** Full protobuf name, or its last part. */
  readonly type?: string | undefined;
}

/** True if the subscription has per-height events, which can be replayed. All others are transient. */
export function hasChainEvents({ events }: Subscription): boolean {
  return events.has('block') || events.has('transaction') || events.has('validators');
}

export function matchesFilter(
  { sender, recipient, type }: TransactionFilter,
  transaction: Pick<Serializable<TransactionEvent>, 'sender' | 'recipient' | 'type'>,
): boolean {
  if (sender !== undefined && sender !== transaction.sender) return false;
  if (recipient !== undefined && recipient !== transaction.recipient) return false;
  return type === undefined || type === transaction.type || transaction.type.endsWith(`.${type}`);
}
