import type { Connection, Stream } from '@libp2p/interface';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import type { Clock } from '#runtime/clock.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import { FRAME_PEERS } from '../../core/frame-kinds.ts';
import { decodeList } from '../../core/list.ts';
import { MAX_RECORD_BYTES } from './peer-entry.ts';

export const PEERS_PROTOCOL = '/potoroo/peers/1.0.0';

/** Validator addresses per request. A node that misses more sends another request. */
export const MAX_WANTED = 64;
/** Peers per response: the requested ones plus some others. */
export const MAX_SHARED_PEERS = 96;
/** Time for request and response on a busy link. */
const TIMEOUT_MS = 20_000;

/** Each peer takes two items: its record and its certificate. */
const ANSWER = { maxItems: 2 * MAX_SHARED_PEERS, maxItemBytes: MAX_RECORD_BYTES };
const REQUEST_LIMITS = { maxItems: MAX_WANTED, maxItemBytes: ADDRESS_BYTES };
const MAX_REQUEST_BYTES = MAX_WANTED * (ADDRESS_BYTES + 4);
const MAX_ANSWER_BYTES = ANSWER.maxItems * (MAX_RECORD_BYTES + 4);
/** The placeholder in a request for no particular validator. */
const ANY_VALIDATOR = Uint8Array.of(0);

export interface SharedPeer {
  readonly record: Uint8Array;
  readonly certificate: Uint8Array;
}

/** Requests peers. @throws if the stream fails or the response is malformed */
export async function requestPeers(
  connection: Connection,
  wanted: readonly Uint8Array[],
  clock: Clock,
): Promise<SharedPeer[]> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const stream = await connection.newStream(PEERS_PROTOCOL, { signal });
  const request = joinByteList(wanted.length === 0 ? [ANY_VALIDATOR] : wanted.slice(0, MAX_WANTED));
  try {
    const answer = await exchange(stream, request, clock, signal);
    const parts = answer.length === 0 ? [] : decodeList(answer, ANSWER);
    if (parts.length % 2 !== 0) throw new Error('the response lists a peer without a certificate');
    return parts.flatMap((record, at) => (at % 2 === 0 ? [{ record, certificate: parts[at + 1]! }] : []));
  } finally {
    if (stream.status === 'open') stream.abort(new Error('answered'));
  }
}

function exchange(stream: Stream, request: Uint8Array, clock: Clock, signal: AbortSignal): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const framed = new FramedStream(stream, MAX_ANSWER_BYTES, clock, {
      frame: ({ payload }) => resolve(payload),
      writable: () => undefined,
      broken: (_fault, error) => reject(error ?? new Error('no response')),
      closed: () => reject(new Error('no response')),
    });
    signal.addEventListener('abort', () => reject(new Error('the request timed out')));
    framed.write(encodeFrame(FRAME_PEERS, request));
  });
}

/** Serves one request. @param peersFor selects the peers, or returns null if the request exceeds the rate limit */
export function servePeers(
  stream: Stream,
  clock: Clock,
  peersFor: (wanted: readonly Uint8Array[]) => readonly SharedPeer[] | null,
  broken: (error: unknown) => void,
): void {
  const cancel = clock.after(TIMEOUT_MS, () => stream.abort(new Error('deadline')));
  stream.addEventListener('close', cancel);
  let isAnswered = false;
  const framed: FramedStream = new FramedStream(stream, MAX_REQUEST_BYTES, clock, {
    frame: ({ payload }) => {
      const peers = isAnswered ? null : peersFor(decodeList(payload, REQUEST_LIMITS));
      isAnswered = true;
      if (peers === null) {
        framed.abort('too many requests');
        return;
      }
      const parts = peers.slice(0, MAX_SHARED_PEERS).flatMap(({ record, certificate }) => [record, certificate]);
      framed.write(encodeFrame(FRAME_PEERS, joinByteList(parts)));
    },
    writable: () => {
      if (isAnswered) framed.finish(TIMEOUT_MS);
    },
    broken: (_fault, error) => broken(error),
    closed: () => undefined,
  });
}
