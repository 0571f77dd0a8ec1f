/** The error codes of this module. The error reference is generated from this table. */
export const WASM_ERRORS = {
  KERNEL_FAILED: 'A WebAssembly kernel failed during a call. The next call uses a new instance.',
  KERNEL_MESSAGE_TOO_LONG: 'A message exceeds the input buffer of the hash kernel (1 MiB).',
  KERNEL_MISSING: 'The compiled WebAssembly kernels are missing. Run `npm run build`.',
  SEED_INVALID: 'An Ed25519 seed must be exactly 32 bytes.',
  TARGET_INVALID: 'A relay difficulty target must be a 256-bit number (32 bytes, big-endian).',
  TRIE_IMAGE_INVALID: 'The nodes of a cached trie do not form a trie. The node hashes its state instead.',
  TRIE_KEY_INVALID: 'A key or path is too short for a trie that uses it unhashed.',
  TRIE_MEMORY_FULL: 'The tries of one kind have reached their memory limit. The trie is unchanged.',
  TRIE_OPTIONS_INVALID: 'The operation is not supported with the options of this trie.',
  TRIE_RELEASED: 'A trie was used after it had been released.',
  TRIE_VALUE_INVALID: 'The value of an imported leaf is not a digest.',
  TRIE_WEIGHT_INVALID: 'The weight of a leaf is not an unsigned 64-bit number.',
  VERIFY_POOL_CLOSED: 'Signatures were sent to a pool that is shutting down.',
  VERIFY_POOL_FAILED:
    'A thread that verifies signatures could not start, died or hung. Utility does the work itself, and tries the threads again after 30 s.',
  VERIFY_QUEUE_FULL: 'The queue of signatures waiting for verification is full.',
} as const;
