/** Sizes and limits for decoding, in bytes. They apply before the network's own limits are known. */
export const HASH_BYTES = 32;
export const PUBLIC_KEY_BYTES = 32;
export const SIGNATURE_BYTES = 64;

/** A transfer takes about 250 bytes. The limit bounds what one sender can make other nodes parse. */
export const MAX_TRANSACTION_BYTES = 16_384;
/** The limit for a MessageIbc only. A client update with 1,000 validators takes 244 KB. */
export const MAX_IBC_TRANSACTION_BYTES = 262_144;

/** A network's max_block_bytes is at most this. */
export const MAX_BLOCK_BYTES = 8_000_000;
export const DEFAULT_BLOCK_BYTES = 4_000_000;

/** The largest state value. An actor's chains and URL are bounded by the genesis file or by its staking transaction. */
export const MAX_VALUE_BYTES = 524_288;

/** MAX_VALIDATORS signers of 110 bytes each, twice over. */
export const MAX_QC_BYTES = 262_144;

/** MAX_VALIDATORS entries of 125 bytes each, twice over. */
export const MAX_TIMEOUT_CERTIFICATE_BYTES = 262_144;
/** The canonical set of MAX_VALIDATORS at 140 bytes each, plus a margin. */
export const MAX_VALIDATOR_SET_BYTES = 262_144;

/** A QC, at most 32 tree hashes, and a kilobyte for the other fields. */
export const MAX_HEADER_BYTES = MAX_QC_BYTES + 8_192;

/** The highest max_state_bytes. The tries of such a state fit the 4 GiB of a WebAssembly memory. */
export const LARGEST_STATE_BYTES = 2 ** 32;
