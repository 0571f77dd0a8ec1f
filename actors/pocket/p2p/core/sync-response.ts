import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { decodeSyncRequest, decodeSyncResponse, type SyncedBlock, type SyncResponse } from '#chain/sync/sync.ts';
import { CodedError } from '#runtime/errors.ts';
import { concatBytes } from '#wasm/slices.ts';

/** First byte of a reply. */
const ANSWER_OK = 0;
/** Too many requests: retry later or with another peer. */
const ANSWER_BUSY = 1;

/** Limits of one response. A request for more is truncated to these. */
export const MAX_SERVED_BLOCKS = 64;
export const MAX_SERVED_BYTES = 4 * 1024 * 1024;
/** A request has about 50 bytes. */
export const MAX_REQUEST_BYTES = 256;

export function encodeSyncReply(response: Uint8Array | undefined): Uint8Array {
  return response === undefined ? Uint8Array.of(ANSWER_BUSY) : concatBytes([Uint8Array.of(ANSWER_OK), response]);
}

/**
 * Returns the response in a reply, after checking that it matches the request.
 * @throws PEER_UNREACHABLE (busy), PEER_PROTOCOL
 */
export function decodeSyncReply(request: Uint8Array, answer: Uint8Array): Uint8Array {
  if (answer[0] === ANSWER_BUSY && answer.length === 1) {
    throw new CodedError('PEER_UNREACHABLE', 'the peer has too many requests in flight; try another peer', {
      busy: true,
    });
  }
  if (answer[0] !== ANSWER_OK) throw new CodedError('PEER_PROTOCOL', 'the peer sent a response of an unknown type');
  const response = answer.subarray(1);
  const asked = decodeSyncRequest(request);
  const got = decoded(response);
  const fits = got.kind === asked.kind;
  const tooMany = 'count' in asked && entries(got) > asked.count;
  if (!fits || tooMany) throw new CodedError('PEER_PROTOCOL', "the peer's response does not match the request");
  return response;
}

/** Returns the block of a reply that was pushed without a request. @throws PEER_PROTOCOL */
export function decodeBlockReply(reply: Uint8Array): SyncedBlock {
  const response = reply[0] === ANSWER_OK ? decoded(reply.subarray(1)) : undefined;
  if (response?.kind === 'blocks' && response.blocks.length === 1) return response.blocks[0]!;
  throw new CodedError('PEER_PROTOCOL', 'the peer announced a block and sent something else');
}

function entries(response: SyncResponse): number {
  if (response.kind === 'blocks') return response.blocks.length;
  return response.kind === 'headers' ? response.headers.length : 0;
}

function decoded(response: Uint8Array): SyncResponse {
  try {
    return decodeSyncResponse(response);
  } catch (error) {
    if (!isInvalidData(error)) throw error;
    throw new CodedError('PEER_PROTOCOL', error.message, {}, { cause: error });
  }
}
