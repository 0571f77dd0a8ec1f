/** Coded errors about the funds of `potoroo bench`. */
export const FUNDS_ERRORS = {
  MIX_IMPOSSIBLE: 'The network cannot take a kind of request that `--mix` names. Nothing was spent.',
  FUNDS_UNRETURNED:
    "A run's funds are not all back, and its directory has the only keys. Keep it, and run `potoroo bench refund`.",
  FUNDS_MISSING: 'The directory has no `funds.json`, which a run writes before it spends anything.',
  FUNDS_DAMAGED: "A run's `funds.json` cannot be read. Restore it: it has the only copy of the run's keys.",
} as const;
