interface ChangedDefault {
  /** As printed after `BROKEN defaults:`. */
  readonly name: string;
  /** The line that is printed below it. */
  readonly change: string;
  /** Why it changed, and why the programs and settings of the release keep working. */
  readonly reason: string;
}

/** The defaults that differ from those of the last release. See ../README.md. */
export const CHANGED_DEFAULTS: readonly ChangedDefault[] = [
  {
    name: 'client requests in flight, of 1000 reads',
    change: '1000 -> 64',
    reason: 'A node refuses more queries at once. The others wait in the client, where no timeout runs.',
  },
  {
    name: 'client CallOptions.isUrgent',
    change: 'a new option without a probe',
    reason: "It orders the client's own queue, which the release did not have.",
  },
  {
    name: 'config consensus.early_blocks',
    change: 'none -> true',
    reason: 'A quiet chain commits a transaction at once. The mean block rate keeps its limit, and old nodes follow.',
  },
  {
    name: 'config rpc.chain.name',
    change: "none -> Default: the token's name",
    reason: 'The web page names the chain instead of the software. No program reads that.',
  },
  {
    name: 'config rpc.chain.logo_file',
    change: 'none -> Default: the first letter of the name',
    reason: "The web page's logo follows that name. No program reads it.",
  },
  {
    name: 'machine heapGrowthPercent',
    change: 'none -> 150; 32 cores and 64 GiB: 400',
    reason:
      'It was 150 everywhere. From 6 GiB on, a busy node saves CPU time for a quarter more memory, which fits there.',
  },
];
