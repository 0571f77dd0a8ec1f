import { isAscii } from 'node:buffer';
import type { Reserve, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { countValues, VALUE_BYTES } from '#actors/pocket/relay/wire/json-text.ts';
import { gatewayError } from './errors.ts';

/** The memory that a request holds until it is answered. `memory.test.ts` of the simulator measures it. */

/** The decoded body, the strings of its params, and the calls with numbers for their tags. */
const TEXT_COPIES = 3;
/** The body of a try, that of its hedge, and the encoded relay. */
const BYTE_COPIES = 3;
/** What the layers and the tracker keep for one call. */
const CALL_BYTES = 3_072;
/** A longer call is neither cached nor shared. */
export const MAX_CACHED_CALL_LENGTH = 65_536;
/** Two keys for the cache and for shared relays, of up to two bytes per character. */
const KEY_BYTES_PER_CHARACTER = 4;
/** The most calls that the gateway writes from one call's params at once. Each has its own text, params and body. */
const RESTATEMENTS = 4;

/** What a body costs besides its own bytes, as far as that is known before it is parsed. */
export function costOfText(body: Uint8Array): number {
  return body.length * (BYTE_COPIES + TEXT_COPIES * (isAscii(body) ? 1 : 2));
}

/** What the calls of a body add to that, and to the values that the parser has reserved. */
export function costOfCalls(calls: readonly RpcCall[]): number {
  let bytes = 0;
  for (const { method, params, text } of calls) {
    bytes += CALL_BYTES;
    if (text.length <= MAX_CACHED_CALL_LENGTH) bytes += KEY_BYTES_PER_CHARACTER * text.length;
    if (params !== undefined && isRestated(method))
      bytes += RESTATEMENTS * (VALUE_BYTES * countValues(text) + (BYTE_COPIES + TEXT_COPIES) * text.length);
  }
  return bytes;
}

/** True if the gateway may write calls of its own from the params: the parts of a range, or a backend's filter. */
function isRestated(method: string | null): boolean {
  return method === 'eth_getLogs' || method?.startsWith('eth_new') === true;
}

/** For calls that hold their answers until a whole batch is done. The result also throws GATEWAY_ANSWER_TOO_LARGE. */
export function reserveUpTo(maxBytes: number, reserve: Reserve | undefined): Reserve {
  let total = 0;
  return (bytes) => {
    if (total + bytes > maxBytes) throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
    reserve?.(bytes);
    total += bytes;
  };
}
