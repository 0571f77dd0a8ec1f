import { CodedError } from '../../../../runtime/errors.ts';
import { isObject, type JsonObject } from '../../chain/json-rpc/json-text.ts';
import { formatBlockNumber, min, parseBlockNumber } from '../core/block-number.ts';
import { headerOf } from './core/ethereum.ts';
import type { RpcSocket } from './rpc-socket.ts';

/** Each missed header costs one relay. */
const MAX_HEADERS = 1_000n;
const HEADERS_AT_ONCE = 16n;
/** The first block range of `eth_getLogs`. It is halved while the backend refuses it. */
const LOG_RANGE = 1_000n;
const MAX_LOG_CALLS = 100;

type Backend = Pick<RpcSocket, 'call'>;

/** Both ends are included. */
export interface BlockRange {
  readonly first: bigint;
  readonly last: bigint;
}

/** @throws ANSWER_FAULTY, and the errors of the socket */
export async function fetchHead(backend: Backend): Promise<bigint> {
  const answer = await backend.call('eth_blockNumber', []);
  const head = 'result' in answer ? parseBlockNumber(answer.result) : null;
  if (head === null) throw faulty('eth_blockNumber');
  return head;
}

/** Yields the headers of the range in order. @throws GATEWAY_EVENTS_LOST, ANSWER_FAULTY, and the errors of the socket */
export async function* fetchHeaders(backend: Backend, { first, last }: BlockRange): AsyncGenerator<unknown[]> {
  if (last - first >= MAX_HEADERS) throw tooFarBehind();
  const fetchHeader = async (number: bigint): Promise<JsonObject> => {
    const answer = await backend.call('eth_getBlockByNumber', [formatBlockNumber(number), false]);
    if ('error' in answer || !isObject(answer.result)) throw faulty('eth_getBlockByNumber');
    return headerOf(answer.result);
  };
  for (let from = first; from <= last; from += HEADERS_AT_ONCE) {
    const length = Number(min(HEADERS_AT_ONCE, last - from + 1n));
    yield await Promise.all(Array.from({ length }, (_, i) => fetchHeader(from + BigInt(i))));
  }
}

/** Yields the logs of the range that match the filter, in order. @throws as `fetchHeaders` does */
export async function* fetchLogs(backend: Backend, filter: unknown, range: BlockRange): AsyncGenerator<unknown[]> {
  const { address, topics } = isObject(filter) ? filter : ({} as JsonObject);
  let span = LOG_RANGE;
  for (let from = range.first, calls = 0; from <= range.last; calls++) {
    if (calls === MAX_LOG_CALLS) throw tooFarBehind();
    const to = min(from + span - 1n, range.last);
    const query = { address, topics, fromBlock: formatBlockNumber(from), toBlock: formatBlockNumber(to) };
    const answer = await backend.call('eth_getLogs', [query]);
    if ('result' in answer && Array.isArray(answer.result)) {
      yield answer.result;
      from = to + 1n;
    } else {
      if (to === from) throw faulty('eth_getLogs');
      span = (to - from + 1n) / 2n;
    }
  }
}

function faulty(method: string): CodedError {
  return new CodedError('ANSWER_FAULTY', `The backend gave no valid answer to ${method}.`);
}

function tooFarBehind(): CodedError {
  return new CodedError('GATEWAY_EVENTS_LOST', 'Too many blocks were missed to fetch their events.');
}
