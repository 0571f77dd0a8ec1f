import type { Clock } from '../../../runtime/clock.ts';
import type { ChangeNotifier } from './change-notifier.ts';

export function sleep(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => void clock.after(delayMs, resolve));
}

/** Waits for a change since `count`, but not longer than `mostMs`. */
export async function waitForChange(
  changes: ChangeNotifier,
  count: number,
  clock: Clock,
  mostMs: number,
): Promise<void> {
  let cancel = (): void => undefined;
  const late = new Promise<void>((resolve) => {
    cancel = clock.after(mostMs, resolve);
  });
  await Promise.race([changes.after(count), late]);
  cancel();
}
