/** The failures of a run, which set the exit code of `potoroo bench`. */
export const VERDICT_ERRORS = {
  BENCH_P99_EXCEEDED: 'The p99 latency was above --max-p99, or over 1 % of the transactions were not committed.',
  BENCH_RATE_TOO_LOW: 'Fewer transactions per second were committed than --min-rate, or a search found no rate.',
  BENCH_TRANSACTIONS_LOST: 'A node accepted transactions that are neither in a block nor in its mempool. See its log.',
} as const;
