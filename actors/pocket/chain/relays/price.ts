import { MAX_COMPUTE_UNITS } from './relay.ts';

const SPACES = /[\t\n\r ]/;
const LIST = '['.charCodeAt(0);

/** The compute units of a request: one per call, so a JSON-RPC batch costs its length. */
export function countComputeUnits(body: Uint8Array): bigint {
  let at = 0;
  while (at < body.length && SPACES.test(String.fromCharCode(body[at]!))) at++;
  if (body[at] !== LIST) return 1n;
  const calls = BigInt(entriesOf(body));
  return calls > MAX_COMPUTE_UNITS ? MAX_COMPUTE_UNITS : calls;
}

/** At least one: anything that is not a batch counts as a single call, and the service reports any error in it. */
function entriesOf(body: Uint8Array): number {
  try {
    const list: unknown = JSON.parse(new TextDecoder().decode(body));
    return Array.isArray(list) ? Math.max(list.length, 1) : 1;
  } catch {
    return 1;
  }
}
