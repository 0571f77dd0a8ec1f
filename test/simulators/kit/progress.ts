export function formatProgress(
  { seeds, failures }: { readonly seeds: number; readonly failures: readonly unknown[] },
  [first, last]: readonly [number, number],
  seconds: number,
): string {
  const rate = (seeds / seconds).toFixed(1);
  return `${seeds} of ${counted(last - first + 1, 'seed')}, ${rate} seeds/s, ${counted(failures.length, 'violation')}`;
}

export function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}

/** Whether a broken rule was caught. */
export function formatVerdict(
  rules: string,
  caught: { readonly seed: number; readonly message: string } | undefined,
  seeds: number,
): string {
  if (caught) return `${rules} was caught at seed ${caught.seed}: ${caught.message}`;
  return `${rules} was not caught in ${counted(seeds, 'seed')}: the simulator does not see this mistake`;
}

/** For a test whose recorded seed has stopped showing a bug. Any change to the simulated code can cause that. */
export function formatMissedBug(script: string, rules: string, seed: number): string {
  return `Seed ${seed} does not catch ${rules}. Record the seed that this command finds: npm run ${script} -- --rules ${rules}`;
}
