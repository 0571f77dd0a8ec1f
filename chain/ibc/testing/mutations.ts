import * as fc from '#runtime/testing/fast-check.ts';
import { equalBytes } from '../../encoding/hex.ts';
import { nullIfInvalid } from '../../encoding/invalid-data.ts';
import { checkIbcMessageForm } from '../message-form.ts';
import { type IbcMessage, type Packed, unpackIbcMessage } from '../messages.ts';

/** Copies of `bytes` in which a few bytes are changed, inserted or removed, or the end is cut off. */
export function mutations(bytes: Uint8Array): fc.Arbitrary<Uint8Array> {
  const position = fc.noBias(fc.nat(bytes.length - 1));
  const changed = fc
    .tuple(position, fc.integer({ min: 1, max: 255 }))
    .map(([at, bits]) => bytes.map((byte, index) => (index === at ? byte ^ bits : byte)));
  const spliced = fc
    .tuple(position, fc.nat(4), fc.uint8Array({ maxLength: 4 }))
    .map(([at, removed, added]) => Uint8Array.of(...bytes.subarray(0, at), ...added, ...bytes.subarray(at + removed)));
  const cut = position.map((at) => bytes.slice(0, at));
  return fc.oneof(changed, changed, spliced, cut).filter((mutated) => !equalBytes(mutated, bytes));
}

/** The message, if the mempool would admit it. */
export function ifWellFormed(packed: Packed): IbcMessage[] {
  const message = nullIfInvalid(() => {
    const decoded = unpackIbcMessage(packed);
    checkIbcMessageForm(decoded);
    return decoded;
  });
  return message === null ? [] : [message];
}
