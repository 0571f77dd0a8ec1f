import type { StateSize } from '#api/routes/fields.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { stateSpaceOf } from '#chain/state/state-size.ts';

/** The field `state_size` of a response, or no field. */
export function renderStateSize(params: Params | null, bytes: number | undefined): { state_size?: StateSize } {
  const space = params === null || bytes === undefined ? null : stateSpaceOf(params, bytes);
  if (space === null) return {};
  return { state_size: { bytes: bytes!, max_bytes: space.maxBytes, byte_price: String(space.bytePrice) } };
}
