import { fsyncSync } from 'node:fs';
import { setPriority } from 'node:os';
import { readTaskStat } from '../../actor/vitals/task-stat.ts';
import { type ActorContext, defineActor, defineProtocol, request } from '../../index.ts';

const job = () => request<{ amount: number }, object>('normal', 600_000);

export const blocker = defineProtocol('blocker', {
  ask: { sleep: job(), churn: job(), hoard: job(), hold: job(), release: job(), compute: job(), flush: job() },
});

const MB = 2 ** 20;

/** Blocks its thread in various ways. A test sets `gate[0]` to release it, and `gate[1]` shows that it has blocked. */
export default defineActor({
  protocol: blocker,
  start({ config: { gate } }: ActorContext<typeof blocker, { gate: Int32Array }>) {
    const held: unknown[] = [];
    const block = (timeoutMs: number): string => {
      Atomics.store(gate, 1, 1);
      return Atomics.wait(gate, 0, 0, timeoutMs);
    };
    return {
      ask: {
        sleep: ({ amount }) => ({ result: block(amount) }),
        churn({ amount }) {
          while (block(50) === 'timed-out') Buffer.alloc(amount * MB, 1);
          return {};
        },
        hoard({ amount }) {
          while (block(20) === 'timed-out') if (held.length < amount / 8) held.push(Buffer.alloc(8 * MB, 1));
          return {};
        },
        hold: ({ amount }) => ({ count: held.push(new Uint8Array(amount * MB)) }),
        release: () => ({ count: held.splice(0).length }),
        compute({ amount }) {
          // On Linux, a priority belongs to one thread.
          setPriority(19);
          for (const untilMs = readTaskStat()!.cpuMs + amount; readTaskStat()!.cpuMs < untilMs;);
          return {};
        },
        flush: ({ amount }) => ({ result: fsyncSync(amount) }),
      },
    };
  },
});
