import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { type Clock, sleep } from '#runtime/clock.ts';
import type { KeepAliveMessage } from '../../core/protocols/keep-alive.ts';
import type { Channel } from '../mux/channel.ts';

const INTERVAL_MS = 10_000;

/** Sends keep-alive requests for as long as the peer is connected. */
export async function runKeepAlive(
  channel: Channel<KeepAliveMessage>,
  clock: Clock,
  measured: (roundTripMs: number) => void,
): Promise<void> {
  for (let cookie = 0; ; cookie = (cookie + 1) % 0x1_0000) {
    const startMs = clock.monotonicMs();
    await channel.send({ type: 'ping', cookie });
    const answer = await channel.receive();
    if (answer.type !== 'pong' || answer.cookie !== cookie)
      throw protocolViolation('a keep-alive response with the wrong cookie');
    measured(clock.monotonicMs() - startMs);
    await sleep(clock, INTERVAL_MS);
  }
}
