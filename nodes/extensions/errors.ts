/** Coded errors of extensions. Each ends only the extension, which is then restarted. */
export const EXTENSION_ERRORS = {
  EXTENSION_INVALID: "An extension's module cannot be loaded, or does not export an extension. The message says why.",
  EXTENSION_FAILED: "An extension's own code threw an error. `potoroo actor report` has the stack trace.",
  EXTENSION_CURSOR_CORRUPT:
    "An extension's cursor file is damaged, or from a newer release. Restore it, or set `from` and move it aside.",
  EXTENSION_CHAIN_CHANGED:
    "An extension's cursor names a block that is not in this chain, which may have been reset or rolled back. If so, set `from` and move the cursor aside.",
  EXTENSION_BLOCKS_MISSING:
    'The node was pruned or started from a snapshot, and lacks blocks that an extension has not handled. Nothing was skipped.',
} as const;
