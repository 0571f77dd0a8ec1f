import { slotOfHeader } from '#actors/byron/chain/block.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';
import { ledgerError } from './ledger-error.ts';

/** The last block of a chain. */
export interface Tip {
  readonly hash: Uint8Array;
  readonly slot: bigint;
  readonly number: bigint;
  readonly isBoundary: boolean;
}

/** The header fields that place a block in the chain. */
interface Claim {
  readonly magic: number;
  readonly previous: Uint8Array;
  readonly epoch: bigint;
  /** Absent for a boundary block. */
  readonly slotInEpoch?: number;
  readonly number: bigint;
  readonly hasGenesisTag?: boolean;
}

/**
 * Checks that a header extends the tip, and returns its absolute slot.
 * @param tip `undefined` before the first block
 * @throws CodedError BYRON_MAGIC, BYRON_PREVIOUS, BYRON_BOUNDARY, BYRON_SLOT, BYRON_BLOCK_NUMBER
 */
export function validateEnvelope(claim: Claim, isBoundary: boolean, tip: Tip | undefined, genesis: Genesis): bigint {
  const { magic, previous, number } = claim;
  if (!isBoundary && magic !== genesis.magic)
    throw ledgerError('BYRON_MAGIC', `The block has protocol magic ${magic}; expected ${genesis.magic}.`);
  const expected = tip?.hash ?? genesis.hash;
  if (!equalBytes(previous, expected)) {
    const message = `The block follows ${toHex(previous)}, but the tip is ${toHex(expected)}.`;
    throw ledgerError('BYRON_PREVIOUS', message, { previous: toHex(previous) });
  }
  const slots = 10n * BigInt(genesis.k);
  const slot = isBoundary ? boundarySlot(claim, tip, slots) : mainSlot(claim, tip, slots);
  const next = (tip?.number ?? 0n) + (isBoundary ? 0n : 1n);
  if (number !== next)
    throw ledgerError('BYRON_BLOCK_NUMBER', `The block number is ${number}; expected ${next}.`, { number });
  return slot;
}

function boundarySlot({ epoch, hasGenesisTag }: Claim, tip: Tip | undefined, slots: bigint): bigint {
  const slot = epoch * slots;
  if (tip === undefined ? epoch === 0n || hasGenesisTag : slot > tip.slot) return slot;
  throw ledgerError('BYRON_BOUNDARY', `The boundary block of epoch ${epoch} is not at the start of that epoch.`, {
    epoch,
  });
}

function mainSlot({ epoch, slotInEpoch = 0 }: Claim, tip: Tip | undefined, slots: bigint): bigint {
  if (tip === undefined)
    throw ledgerError('BYRON_BOUNDARY', 'The chain begins with a main block; expected the boundary block of epoch 0.');
  const slot = slotOfHeader({ epoch, slotInEpoch }, slots);
  const isLater = slot > tip.slot || (tip.isBoundary && slot === tip.slot);
  if (isLater) return slot;
  const message = `Slot ${slotInEpoch} of epoch ${epoch} is not after slot ${tip.slot}.`;
  throw ledgerError('BYRON_SLOT', message, { epoch, slotInEpoch });
}
