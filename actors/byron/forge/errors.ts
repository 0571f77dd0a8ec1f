/** Error codes of the forge. */
export const BYRON_FORGE_ERRORS = {
  FORGE_KEY: 'The delegate key or the delegation certificate cannot be read, or they do not match.',
  FORGE_RECORD_LOCKED: 'Another process is forging with this key. Stop it first: two blocks in one slot create a fork.',
  FORGE_RECORD_IO:
    'The record of the last signed slot cannot be written, so no block is signed. Check the disk and its free space.',
  FORGE_SLOT_SIGNED: 'A block was already signed for this slot or a later one.',
} as const;
