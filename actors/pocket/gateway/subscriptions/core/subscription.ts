import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { isObject, type JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { parseBlockNumber } from '../../core/rpc/block-number.ts';

const KINDS = ['newHeads', 'logs', 'newPendingTransactions'] as const;
/** A node may hold back the logs of a subscription that ends at `safe` or `finalized`. */
const END_TAGS: readonly unknown[] = ['earliest', 'latest', 'pending'];
const START_TAGS = [...END_TAGS, 'safe', 'finalized'];

/** What the gateway knows about one `eth_subscribe`. */
export interface Subscription {
  readonly kind: (typeof KINDS)[number] | 'other';
  /** Source text, which backends get unchanged. */
  readonly params: string;
  /** Set if calls can fetch the same events. An unknown parameter may change which events arrive, or their form. */
  readonly topic?: 'headers' | JsonObject;
  /** True if the filter names a first block. Some nodes then begin with the logs since that block. */
  readonly mayReplay?: boolean;
  /** Equal for subscriptions that may share a feed. Undefined if a client that joins later could miss a snapshot. */
  readonly sharingKey?: string | undefined;
}

/** @param call has valid params */
export function parseSubscription(call: RpcCall): Subscription {
  const [name, option, ...rest] = call.params as unknown[];
  const kind = KINDS.find((one) => one === name) ?? 'other';
  const sharingKey = JSON.stringify(call.params);
  // The copy does not keep the text of the whole message alive.
  const plain = { kind, params: Buffer.from(call.paramsText ?? sharingKey).toString() } as const;
  if (kind === 'newPendingTransactions') return { ...plain, sharingKey };
  if (!rest.every(isUnset)) return plain;
  if (kind === 'newHeads' && isUnset(option)) return { ...plain, topic: 'headers', sharingKey };
  const topic = !isObject(option) && isUnset(option) ? {} : option;
  if (kind !== 'logs' || !isObject(topic) || !Object.entries(topic).every(isKnownCriterion)) return plain;
  const mayReplay = (topic.fromBlock ?? 'latest') !== 'latest';
  // geth's client library writes block 0 if the caller names none.
  return { ...plain, topic, mayReplay, sharingKey: mayReplay && topic.fromBlock !== '0x0' ? undefined : sharingKey };
}

function isUnset(option: unknown): boolean {
  if (isObject(option) || Array.isArray(option)) return Object.values(option).every(isUnset);
  return option === '' || (option ?? false) === false;
}

function isKnownCriterion([name, value]: [string, unknown]): boolean {
  if (name === 'address' || name === 'topics' || isUnset(value)) return true;
  if (name !== 'fromBlock' && name !== 'toBlock') return false;
  return parseBlockNumber(value) !== null || (name === 'fromBlock' ? START_TAGS : END_TAGS).includes(value);
}
