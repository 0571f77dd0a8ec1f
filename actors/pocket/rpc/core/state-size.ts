import * as z from 'zod';
import type { Params } from '../../chain/governance/protocol-state.ts';
import { stateSpaceOf } from '../../chain/state/state-size.ts';

export const stateSize = z
  .strictObject({
    bytes: z.int().describe('The counter state_bytes.'),
    max_bytes: z.int().describe('The parameter max_state_bytes.'),
    byte_price: z.string().describe('uPOKT that a message in the next block pays for each byte that it adds.'),
  })
  .optional()
  .describe('The size of the state. Absent before protocol version 4.');

export type StateSize = NonNullable<z.infer<typeof stateSize>>;

/** The field `state_size` of a response, or no field. */
export function renderStateSize(params: Params | null, bytes: number | undefined): { state_size?: StateSize } {
  const space = params === null || bytes === undefined ? null : stateSpaceOf(params, bytes);
  if (space === null) return {};
  return { state_size: { bytes: bytes!, max_bytes: space.maxBytes, byte_price: String(space.bytePrice) } };
}
