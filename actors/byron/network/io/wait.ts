import type { Clock } from '../../../../runtime/clock.ts';
import type { ChangeNotifier } from '../core/changes.ts';

export function sleep(clock: Clock, delay_ms: number): Promise<void> {
  return new Promise((resolve) => void clock.after(delay_ms, resolve));
}

/** Waits for a change since `count`, but not longer than `most_ms`. */
export async function waitForChange(
  changes: ChangeNotifier,
  count: number,
  clock: Clock,
  most_ms: number,
): Promise<void> {
  let cancel = (): void => undefined;
  const late = new Promise<void>((resolve) => {
    cancel = clock.after(most_ms, resolve);
  });
  await Promise.race([changes.after(count), late]);
  cancel();
}
