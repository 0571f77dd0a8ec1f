/** The actor that fails. */
import { EventEmitter, once } from 'node:events';
import { type ActorContext, defineActor, defineProtocol, message, request } from '../actors/library.ts';
import { FAILURES } from './failures.ts';
import { breakServer, type Held, HOLDINGS, type Holding, type Surroundings } from './holdings.ts';
import { JOBS } from './jobs.ts';

type Empty = Record<string, never>;

export const subject = defineProtocol('subject', {
  tell: { hang: message<Empty>() },
  ask: {
    describe: request<Empty, Held & { incarnation: number; hasWorked: boolean }>(),
    fail: request<{ name: string }, Empty>(),
    deadlock: request<Empty, Empty>(),
    work: request<Empty, Empty>(),
    release: request<Empty, Empty>('control'),
  },
});

export interface SubjectConfig extends Surroundings {
  readonly holding: Holding;
  readonly job?: string;
}

/** Long enough for every client to send a request, which then waits while the actor fails. */
const BLOCK_MS = 150;

const silent = new EventEmitter();

export default defineActor({
  protocol: subject,
  async start({ config, incarnation }: ActorContext<typeof subject, SubjectConfig>) {
    let [isReleased, hasWorked] = [false, false];
    const held = await HOLDINGS[config.holding](config);
    const job = await JOBS[config.job ?? '']?.(() => isReleased, config);
    return {
      tell: { hang: () => new Promise<void>(() => undefined) },
      ask: {
        describe: () => ({ ...held, incarnation, hasWorked }),
        fail({ name }) {
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BLOCK_MS);
          const { handler = breakServer } = FAILURES.find((failure) => failure.name === name)!;
          return handler() as Empty;
        },
        // Its promise stays reachable.
        deadlock: () => once(silent, 'never').then(() => ({})),
        async work() {
          await job!();
          hasWorked = true;
          return {};
        },
        release() {
          isReleased = true;
          return {};
        },
      },
    };
  },
});
