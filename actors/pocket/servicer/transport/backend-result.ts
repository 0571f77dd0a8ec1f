import type { BackendOutcome } from '#actors/pocket/relay/backend/backend.ts';
import { encodeHttpResponse } from '#chain/relays/relay.ts';

const NOTHING = new Uint8Array();

/** A relay's answer code, with the canonical response if there is one. */
export interface Result {
  readonly code: number;
  readonly payload: Uint8Array;
}

export function toResult({ code, response }: BackendOutcome): Result {
  return { code, payload: response === undefined ? NOTHING : encodeHttpResponse(response) };
}
