import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { CLAIM_OPEN, type RelayChain, sessionOf } from '../relay-chain.ts';

const PAUSE_MS = 50;

/** Relays are answered without an error while the session changes, and are all paid although the node is killed. */
export async function checkRestart(_fixture: Fixture, chain: RelayChain): Promise<void> {
  const { network } = chain;
  let answered = 0;
  const relay = async (): Promise<boolean> => (await network.relay()) === 200 && ++answered > 0;
  await network.until('the first answer', relay);

  const session = sessionOf(await chain.height());
  let isChanging = true;
  const send = async (): Promise<void> => {
    for (; isChanging; await sleep(PAUSE_MS)) assert.ok(await relay(), 'a relay failed while the session changed');
  };
  const nextAnswer = (before = answered) => network.until('an answer', () => answered > before);
  const change = chain.advanceTo(session + CLAIM_OPEN, () => nextAnswer());
  await Promise.all([send(), change.finally(() => (isChanging = false))]);

  assert.ok(await relay());
  await network.control('kill', 1);
  await network.control('start', 1);
  await network.until('an answer after the kill', relay);
  await chain.settle();
  const { sessions, settled } = readEarnings(network.home(1).relays);
  assert.deepEqual(
    sessions.filter(({ state }) => state !== 'paid'),
    [],
    'every claim is paid',
  );
  assert.ok(settled.relays >= answered, `${answered} relays were answered, and ${settled.relays} settled`);
  const [paid, claimed] = [BigInt(settled.paid), BigInt(settled.claimed)];
  assert.ok(paid > 0n && paid < claimed, 'the servicers got their share');
}
