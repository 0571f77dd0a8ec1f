import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { RequestListener } from 'node:http';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

/** The service whose backend is `serveBodies`. */
export const SERVICE = '0021';
const BODIES = new Map([
  ['/small', Buffer.from('small')],
  ['/large', randomBytes(2 ** 20)],
  ['/events', Buffer.from('data: 1\n\ndata: 2\n\n')],
]);

export const serveBodies: RequestListener = ({ url }, response) => {
  if (url === '/events') response.setHeader('content-type', 'text/event-stream');
  response.end(BODIES.get(url!));
};

/** Fetches each kind of body twice through a gateway, all at once. Returns the number of relays. */
export async function relayBodies(gatewayUrl: string): Promise<number> {
  const calls = [...BODIES, ...BODIES].map(async ([path, body]) => {
    // One client would stay with one servicer.
    const headers = { 'relay-client': randomBytes(8).toString('hex') };
    const received = Buffer.from(await (await fetch(`${gatewayUrl}/v1/${SERVICE}${path}`, { headers })).arrayBuffer());
    assert.ok(body.equals(received), `${path}: ${received.subarray(0, 300)}`);
  });
  return (await Promise.all(calls)).length;
}

/** The sessions that the servicers of these nodes have served. */
export function readSessions(network: TestNetwork, numbers = network.numbers) {
  return numbers.flatMap((number) => readEarnings(network.home(number).relays).sessions);
}

export function countRelays(sessions: readonly { relays: number }[]): number {
  return sessions.reduce((sum, { relays }) => sum + relays, 0);
}

/** Sends a relay at each height while `work` drives the chain. Returns their number. */
export async function relayDuring(network: TestNetwork, work: () => Promise<unknown>): Promise<number> {
  await network.until('the first relay', async () => (await network.relay()) === 200);
  let [answered, isDone] = [1, false];
  const relayAll = async (): Promise<void> => {
    for (; !isDone; answered++) {
      assert.equal(await network.relay(), 200);
      await network.reaches((await network.height(1)) + 1, [1]);
    }
  };
  await Promise.all([relayAll(), work().finally(() => (isDone = true))]);
  return answered;
}

/** Advances the chain until this many relays are paid. No session that begins above `since` may be lost. */
export async function assertPaid(network: TestNetwork, answered: number, since = -1): Promise<void> {
  const end = await network.height(1);
  // The fisherman goes on sending relays.
  const served = () =>
    readSessions(network).filter(
      ({ session_height, state }) =>
        Number(session_height) <= end && (state !== 'lost' || Number(session_height) > since),
    );
  await network.advanceUntil(`${answered} relays are paid`, () => {
    const sessions = served();
    assert.deepEqual(
      sessions.filter(({ state }) => state === 'lost'),
      [],
    );
    return sessions.every(({ state }) => state === 'paid') && countRelays(sessions) >= answered;
  });
}
