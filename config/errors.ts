/** Coded errors of configuration and node homes. */
export const CONFIG_ERRORS = {
  CONFIG_INVALID:
    'config.json or a POTOROO_ variable has an unknown key or an invalid value. The message says how to fix it.',
  CONFIG_UNREADABLE:
    'config.json or the file of a POTOROO_ variable cannot be read, or is not JSON (or YAML, for a Byron node).',
  MEMORY_TOO_SMALL:
    'The caches or buffers of the configuration are larger than the memory of the machine or container. That is the sum of gateway.cache_bytes, three times utility.max_bytes and database.proof_memory_mb, or one max_buffered_bytes by itself. Only the actors of the process count.',
  HOME_MISSING: 'The directory is not a node home: it has no config.json.',
  HOME_EXISTS: 'The directory is already a node home and will not be overwritten.',
  RELAUNCH_NEEDED:
    'A second launch of this home was interrupted, or its genesis file was replaced by that of an abandoned launch. Run `potoroo genesis relaunch`.',
  IBC_CONFIG_MISSING: "The IBC relayer's ibc.json does not exist. Create it with `potoroo ibc add-chain`.",
  GENESIS_UNREADABLE: 'The configured genesis file or its state file cannot be read.',
} as const;
