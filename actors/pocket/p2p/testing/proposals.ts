import { encodeBody, joinBlock } from '#chain/blocks/body.ts';
import { encodeConsensusMessage, MESSAGE_PROPOSE, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { sha256 } from '#wasm/hash/hash.ts';

export const BLOCK_HASH = new Uint8Array(32).fill(7);

/** Distinct transactions, numbered from `first`. p2p does not decode them. */
export function testTransactions(first: number, count: number, bytes = 240): Uint8Array[] {
  return Array.from({ length: count }, (_, index) => Buffer.alloc(bytes, sha256(Buffer.from(`${first + index}`))));
}

/** An encoded PREPARE for BLOCK_HASH, without a valid header or signature. */
export function testProposal(transactions: readonly Uint8Array[]): Uint8Array {
  return encodeConsensusMessage({
    type: MESSAGE_PROPOSE,
    step: STEP_PREPARE,
    height: 1n,
    round: 0,
    blockHash: BLOCK_HASH,
    block: joinBlock(new Uint8Array(100), encodeBody(transactions)),
    justify: null,
    proof: null,
    timeout: null,
    address: new Uint8Array(20),
    signature: new Uint8Array(64),
    networkId: 'test',
  });
}

/** A draft block without a valid header. */
export function testDraft(transactions: readonly Uint8Array[]): Uint8Array {
  return joinBlock(new Uint8Array(50), encodeBody(transactions));
}
