/** The rules Order and Faults while threads are terminated in the middle of their traffic. */
import { orNull } from '#runtime/errors.ts';
import { QUIET, supervise, TIMEOUT_MS } from '../library.ts';
import { eventually, same } from '../rules.ts';
import { PROTOCOLS } from './actor.ts';

/** The actors never finish stopping, so each is terminated after this time. */
const SHUTDOWN_MS = 100;

export async function checkKills(kills: number): Promise<void> {
  const crashes: string[] = [];
  const children = PROTOCOLS.map((protocol, index) => ({
    protocol,
    module: import.meta.resolve(`./actor.ts?index=${index}`),
    shutdownMs: SHUTDOWN_MS,
    startTimeoutMs: TIMEOUT_MS,
    stallMs: TIMEOUT_MS,
  }));
  await using stack = new AsyncDisposableStack();
  const system = await supervise(children, {
    ...QUIET,
    onCrash: ({ error }) => void crashes.push(error.message),
  });
  // On a busy machine, the traffic can pause for longer than these actors' `shutdownMs`.
  stack.defer(async () => void (await orNull(system.stop(), 'MESSAGES_ABANDONED')));
  for (let kill = 0; kill < kills * Number(process.env.RUNS ?? 1); kill++) {
    await system.restartActor(PROTOCOLS[kill % 2]!);
    const progress = PROTOCOLS.map((protocol) => system.peer(protocol).ask('progress', {}));
    await eventually('Order', 'progress of both actors after a kill', Promise.all(progress));
    same('Faults', 'the list of crashes', crashes, []);
  }
}
