import { parseJson, splitJson } from '#actors/pocket/relay/wire/json-text.ts';
import { words } from '#actors/pocket/relay/wire/name-patterns.ts';
import { toByteText } from '#runtime/util/buffer.ts';

/**
 * Reads that a node answers from one lookup. They are safe to repeat, and quick enough that none holds up the others in
 * its batch. `eth_call` and whole blocks are left out, because their cost depends on their parameters.
 */
const CHEAP_READS: ReadonlySet<unknown> = new Set(
  words(`
  eth_blockNumber eth_chainId eth_gasPrice eth_maxPriorityFeePerGas eth_blobBaseFee eth_syncing
  eth_getBalance eth_getTransactionCount eth_getStorageAt eth_getCode
  eth_getTransactionByHash eth_getTransactionReceipt net_version net_listening web3_clientVersion
  getSlot getBlockHeight getBalance getLatestBlockhash getEpochInfo
  getblockcount getbestblockhash getblockhash
`),
);
const MEMBERS: ReadonlySet<string> = new Set(['"jsonrpc"', '"id"', '"method"', '"params"']);
/** The listed reads need far less. */
const MAX_CALL_BYTES = 1_024;
const OPEN_BRACKET = 0x5b;
/** Ids that every server returns as they were written. */
const PLAIN_ID = /^(?:0|[1-9][0-9]*|"[\w .:-]*")$/;

/** A JSON-RPC call or response, split around its id. */
export interface JoinableCall {
  readonly before: string;
  readonly id: string;
  readonly after: string;
}

/** Null unless the body is exactly one call of a listed read. */
export function toJoinableCall(body: Uint8Array): JoinableCall | null {
  if (body.length > MAX_CALL_BYTES || body[0] === OPEN_BRACKET) return null;
  const text = toByteText(body);
  const call = parseJson(text) as { jsonrpc?: unknown; method?: unknown } | null | undefined;
  if (call?.jsonrpc !== '2.0' || !CHEAP_READS.has(call.method)) return null;
  const members = splitJson(text.trim(), Infinity);
  // With a duplicate or an unknown key, the backend might read another method or id.
  if (members.length !== 2 * Object.keys(call).length) return null;
  if (!members.every((key, i) => i % 2 === 1 || MEMBERS.has(key))) return null;
  const split = splitAroundId(text, members);
  return split !== null && PLAIN_ID.test(split.id) ? split : null;
}

/** One JSON-RPC batch. Ids count from 1, because some servers take 0 for a missing id. */
export function joinCalls(calls: readonly JoinableCall[]): Uint8Array {
  return Buffer.from(`[${calls.map(({ before, after }, i) => `${before}${i + 1}${after}`).join(',')}]`, 'latin1');
}

/**
 * The response to each call, with its own id and otherwise the backend's bytes. An entry is null if the backend
 * returned an error for it, which may concern the batch and not the call. The whole result is null if the body does not
 * answer every call exactly once.
 */
export function splitResponses(calls: readonly JoinableCall[], body: Uint8Array): (Uint8Array | null)[] | null {
  const text = toByteText(body);
  const parsed = parseJson(text);
  if (!Array.isArray(parsed) || parsed.length !== calls.length) return null;
  const responses = new Map<number, Uint8Array | null>();
  for (const [i, response] of splitJson(text.trim(), calls.length).entries()) {
    const { id, result, error } = (parsed[i] ?? {}) as { id?: unknown; result?: unknown; error?: unknown };
    if (typeof id !== 'number' || calls[id - 1] === undefined || responses.has(id)) return null;
    const split = splitAroundId(response, splitJson(response, Infinity));
    if (split === null) return null;
    const restored = split.before + calls[id - 1]!.id + split.after;
    responses.set(id, result === undefined || error ? null : Buffer.from(restored, 'latin1'));
  }
  return calls.map((_, i) => responses.get(i + 1) ?? null);
}

/** Null if the object has no key that is spelled `"id"`. @param members its alternating keys and values */
function splitAroundId(object: string, members: readonly string[]): JoinableCall | null {
  const index = members.findLastIndex((key, i) => i % 2 === 0 && key === '"id"') + 1;
  if (index === 0) return null;
  let end = 0;
  for (let i = 0; i <= index; i++) end = object.indexOf(members[i]!, end) + members[i]!.length;
  const id = members[index]!;
  return { before: object.slice(0, end - id.length), id, after: object.slice(end) };
}
