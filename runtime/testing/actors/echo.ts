import { spawnSync } from 'node:child_process';
import { defineActor } from '../../actor/actor.ts';
import { CodedError } from '../../errors.ts';
import { echoProtocol } from './protocols.ts';

/** A WebAssembly kernel whose only instruction is `unreachable`. */
function trap(): void {
  const kernel = Uint8Array.from([
    0, 97, 115, 109, 1, 0, 0, 0, 1, 4, 1, 96, 0, 0, 3, 2, 1, 0, 7, 5, 1, 1, 102, 0, 0, 10, 5, 1, 3, 0, 0, 11,
  ]);
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(kernel));
  (exports as { f: () => void }).f();
}

/** Echoes requests, and crashes on demand. */
export default defineActor<typeof echoProtocol, object>({
  protocol: echoProtocol,
  uses: [],
  listens: [],
  start(context) {
    const hoarded: Uint8Array[] = [];
    return {
      tell: {
        note: ({ text }) => context.emit('noted', { text }),
      },
      ask: {
        say: ({ text, amount }) => ({ text, amount, incarnation: context.incarnation }),
        misbehave({ how }) {
          if (how === 'throw') throw new CodedError('ECHO_REFUSED', 'as asked', { how });
          // A request that causes two crashes is quarantined. A suffix makes it count as a different request.
          if (how.startsWith('die')) context.fail(new CodedError('ECHO_DIED', 'as asked'));
          if (how === 'exit') process.exit(7);
          if (how === 'trap') trap();
          if (how === 'heap') for (const hoard: object[] = []; ;) hoard.push(Array.from({ length: 100 }, () => how));
          if (how === 'map') for (const hoard = new Map<number, object>(); ;) hoard.set(hoard.size, { how });
          if (how === 'array') for (const hoard: number[] = []; ;) hoard.push(0.5);
          if (how === 'garbage') setInterval(() => Array.from({ length: 4 }, () => new Array(4 << 20).fill(how)), 500);
          if (how === 'buffers') for (let i = 0; i < 8; i++) hoarded.push(new Uint8Array(64 << 20));
          if (how === 'hang') for (;;);
          if (how === 'syscall') spawnSync(process.execPath, ['-e', 'setTimeout(() => undefined, 4000)']);
          if (how === 'silent' || how === 'buffers') return new Promise<{ how: string }>(() => undefined);
          return new Promise<{ how: string }>((resolve) => context.clock.after(300, () => resolve({ how })));
        },
      },
      stop: () => undefined,
    };
  },
});
