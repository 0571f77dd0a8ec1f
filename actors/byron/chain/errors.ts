import { CodedError } from '#runtime/errors.ts';

/** Error codes for Byron blocks and data files. The error reference is generated from this table. */
export const BYRON_ERRORS = {
  BYRON_MALFORMED: 'The bytes are not a CBOR-encoded Byron block. The message gives the offset and the expected value.',
  BYRON_GENESIS: 'The file is not a Byron genesis file, or it is inconsistent.',
  BYRON_STATE: 'The ledger state file is corrupt, or belongs to another version or network.',
  BYRON_MAGIC: "The block's protocol magic differs from that of the genesis file.",
  BYRON_PREVIOUS: "The block's previous hash does not match the tip of the chain.",
  BYRON_BLOCK_NUMBER:
    "The block number is not the previous block's number plus one (or the same number, for an epoch boundary block).",
  BYRON_SLOT: "The block's slot is not after the previous block's slot.",
  BYRON_BOUNDARY: 'An epoch boundary block is not at the start of a later epoch, or the chain does not begin with one.',
  BYRON_SIZE: 'The header, the block or a transaction exceeds the size limit in the protocol parameters.',
  BYRON_PROOF: 'The block body does not match the proof in the header. The message names the part that differs.',
  BYRON_SIGNATURE: "The block's signature does not verify against its delegate key.",
  BYRON_DELEGATE: 'The block was signed by a key that is not the delegate of a genesis key.',
  BYRON_WINDOW: 'A genesis key exceeded the PBFT signature threshold within the last k blocks.',
  BYRON_TX_INPUT: 'The transaction spends an output that is not in the UTxO set.',
  BYRON_TX_OUTPUT: 'The transaction creates an output that is already in the UTxO set.',
  BYRON_TX_WITNESS: 'The transaction has fewer witnesses than inputs. The mempool also refuses one that has more.',
  BYRON_TX_SIGNATURE: 'A transaction witness has an invalid signature.',
  BYRON_TX_KEY: 'A witness key does not match the address of the output it spends.',
  BYRON_TX_BALANCE: "The transaction's outputs exceed its inputs, or an amount exceeds the maximum supply.",
  BYRON_TX_FEE: 'The transaction fee is below the minimum.',
  BYRON_TX_ATTRIBUTES: 'The transaction, or one of its addresses, has too many bytes of unknown attributes.',
  BYRON_TX_MAGIC: 'An output pays to an address of another network.',
  BYRON_DELEGATION: 'The block contains an invalid delegation certificate. The message names the rule.',
  BYRON_PROPOSAL: 'The block contains an invalid update proposal. The message names the rule.',
  BYRON_VOTE: 'The block contains an invalid update vote. The message names the rule.',
} as const;

export type ByronErrorCode = keyof typeof BYRON_ERRORS;

/** True if the data is at fault, and not the node. */
export function isByronError(error: unknown): error is CodedError {
  return error instanceof CodedError && error.code in BYRON_ERRORS;
}
