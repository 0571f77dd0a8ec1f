import { hasCode, toErrorRecord } from '../../../../runtime/errors.ts';
import { min } from '../../chain/encoding/bigint.ts';
import type { JsonObject } from '../../relay/wire/json-text.ts';
import { formatBlockNumber, type MinBlock } from '../core/rpc/block-number.ts';
import { classifyError } from '../core/rpc/error-kind.ts';
import { gatewayError } from '../errors.ts';
import { type RpcClient, SERVICE_ERROR } from '../rpc-client.ts';

/** The most `eth_getLogs` calls for one range, including the refused ones. */
const MAX_CALLS = 100;
/** Once a span has been accepted, this many parts are fetched at once. */
const PARTS_AT_ONCE = 4;

export interface LogRange {
  /** Both ends are included. */
  readonly first: bigint;
  readonly last: bigint;
  /** The block that a backend must have for any part. */
  readonly minBlock: MinBlock;
  /** True if a backend has refused the whole range already. */
  readonly isRefused?: boolean;
  /** If true, the pages end as soon as the range is known to need too many calls. */
  readonly isAllOrNothing?: boolean;
}

export interface LogPage {
  /** The source text of an array of logs. */
  readonly text: string;
  /** The last block that the pages cover so far. */
  readonly last: bigint;
}

/** Backends limit the range or the size of a result, each with its own error. */
export function isRangeError(kind: string): boolean {
  return kind === 'range' || kind === 'unknown';
}

/**
 * Yields the logs of a range in order, and halves the span whenever a backend refuses it. The pages may end before the
 * range does.
 * @throws the errors of `RpcClient.call`
 */
export async function* fetchLogPages(
  rpc: Pick<RpcClient, 'callForText'>,
  filter: JsonObject,
  { first, last, minBlock, isRefused = false, isAllOrNothing = false }: LogRange,
): AsyncGenerator<LogPage> {
  const fetchPart = async (from: bigint, to: bigint): Promise<LogPage> => {
    const query = { ...filter, fromBlock: formatBlockNumber(from), toBlock: formatBlockNumber(to) };
    const text = await rpc.callForText('eth_getLogs', [query], minBlock);
    if (text.startsWith('[')) return { text, last: to };
    throw gatewayError('GATEWAY_NO_ANSWER', 'A backend returned invalid logs.');
  };
  let span = isRefused ? (last - first + 2n) / 2n : last - first + 1n;
  let width = 1;
  for (let from = first, calls = 0; from <= last && calls < MAX_CALLS; ) {
    if (isAllOrNothing && last - from >= span * BigInt(MAX_CALLS - calls)) return;
    const starts = Array.from({ length: Math.min(width, MAX_CALLS - calls) }, (_, i) => from + BigInt(i) * span);
    const parts = starts
      .filter((start) => start <= last)
      .map((start) => fetchPart(start, min(start + span - 1n, last)));
    calls += parts.length;
    width = PARTS_AT_ONCE;
    for (const part of await Promise.allSettled(parts)) {
      if (part.status === 'rejected') {
        const length = min(span, last - from + 1n);
        if (length === 1n || !isRefusal(part.reason)) throw part.reason;
        [span, width] = [(length + 1n) / 2n, 1];
        break;
      }
      yield part.value;
      from = part.value.last + 1n;
    }
  }
}

function isRefusal(error: unknown): boolean {
  const { code, data } = toErrorRecord(error);
  return code === SERVICE_ERROR
    ? isRangeError(classifyError('eth_getLogs', data.error))
    : hasCode(error, 'GATEWAY_ANSWER_TOO_LARGE');
}
