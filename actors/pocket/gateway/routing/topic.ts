import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { routeOf } from '../core/route-name.ts';
import { findNamedBlock } from '../core/rpc/methods.ts';
import type { Delivery } from '../delivery.ts';
import type { Backend } from '../route-picker.ts';

const MAX_TOPIC_LENGTH = 100;

/** The key of a method's or a route's score. */
export function topicOf(delivery: Delivery, backend: Backend, call?: RpcCall): string {
  const { method, path } = delivery.call.request;
  if (!call?.method) return routeOf(method, path);
  const name = isOld(delivery, backend, call) ? `${call.method} (archival)` : call.method;
  return shorten(path === '/' ? name : `${path} ${name}`);
}

/** A backend without old state still serves the same method for recent blocks. */
function isOld({ settings }: Delivery, { tracker }: Backend, call: RpcCall): boolean {
  const block = findNamedBlock(call);
  if (typeof block !== 'bigint') return block === 'earliest';
  return block < (tracker.highest ?? 0n) - BigInt(settings.archival_depth);
}

/** The copy does not keep a long name alive. */
function shorten(topic: string): string {
  return topic.length > MAX_TOPIC_LENGTH ? Buffer.from(topic.slice(0, MAX_TOPIC_LENGTH)).toString() : topic;
}
