import { type Clock, sleep } from '#runtime/clock.ts';
import type { Valkey } from '#runtime/io/valkey/valkey.ts';

const ROUND_TRIP_MS = 2;

/** A Valkey server that knows the three scripts of `SharedCache`. */
export function modelValkey(clock: Clock): Valkey {
  const entries = new Map<unknown, { readonly value: Buffer; readonly untilMs: number }>();
  const execute = (lua: string, key: unknown, [value, ttlMs]: readonly unknown[]): unknown => {
    const nowMs = clock.monotonicMs();
    if (lua.includes("'DEL'")) return entries.delete(key);
    if (lua.includes("'SET'"))
      return entries.set(key, { value: Buffer.from(String(value)), untilMs: nowMs + Number(ttlMs) });
    const entry = entries.get(key);
    return entry !== undefined && entry.untilMs > nowMs ? [entry.untilMs - nowMs, entry.value] : [-2, null];
  };
  const model: Pick<Valkey, 'key' | 'run'> = {
    key: (group, name) => `${group}:${name}`,
    async run<T>(...[{ lua }, [key], values = []]: Parameters<Valkey['run']>): Promise<T> {
      await sleep(clock, ROUND_TRIP_MS);
      return execute(lua, key, values) as T;
    },
  };
  return model as Valkey;
}
