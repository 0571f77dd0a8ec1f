import { encodeBody, joinBlock, splitBlock } from '#chain/blocks/body.ts';
import type { Behaviour, Liar } from './liar.ts';

const FALSE_BODY = encodeBody([Uint8Array.of(3, 0)]);

/**
 * Puts other transactions under the header of a block that it proposes or serves. The block's hash and all
 * signatures stay valid, so only the body root shows it.
 */
export function swap({ random }: Liar): Behaviour {
  const maybeSwap = <T extends { readonly block: Uint8Array | null }>(carrier: T): T =>
    carrier.block && random.happens(0.3)
      ? { ...carrier, block: joinBlock(splitBlock(carrier.block).header, FALSE_BODY) }
      : carrier;
  return {
    onSend: ({ to, message }) => [{ to, message: maybeSwap(message) }],
    serves: (blocks) => blocks.map(maybeSwap),
  };
}
