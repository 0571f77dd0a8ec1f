/** Checks that filters lose no event across a session change and a servicer's death. See ../README.md. */

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '#test/support/command.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { callEthereum, startClient } from '../clients.ts';
import { CLAIM_OPEN, sessionOf } from '../relay-chain.ts';
import { type Deployment, WAIT_MS } from './deployment.ts';

/** A contract that emits an empty log whenever it is called. */
const EMITTER = { address: `0x${'e'.repeat(40)}`, code: '0x60006000a0' };
const EVENT_INTERVAL_MS = 200;
const EVENTS_BEFORE_KILL = 15;

/** viem and ethers must each see every event once, in order. */
export async function checkFilters(fixture: Fixture, { chain, url, backendUrl, servicers }: Deployment): Promise<void> {
  await callEthereum(backendUrl, 'anvil_setCode', EMITTER.address, EMITTER.code);
  const [from] = await callEthereum(backendUrl, 'eth_accounts');
  const watcher = startClient(fixture, [process.execPath, 'filters.js', url, EMITTER.address], 'pipe');
  const emit = async (): Promise<string> => {
    watcher.assertRunning();
    await sleep(EVENT_INTERVAL_MS);
    return callEthereum(backendUrl, 'eth_sendTransaction', { from, to: EMITTER.address });
  };
  // viem does not say when its filter exists, so events are emitted until each library has seen one.
  const earlier: string[] = [];
  await until('both filters', async () => earlier.push(await emit()) > 0 && /watching/.test(watcher.output), WAIT_MS);

  const sent: string[] = [];
  const send = async () => sent.push(await emit());
  while (sent.length < EVENTS_BEFORE_KILL) await send();
  await servicers[1]!.end('SIGKILL');
  // Beyond the grace period of the session in which the filters were created.
  await chain.advanceTo(sessionOf(await chain.height()) + CLAIM_OPEN, send);
  do await send();
  while (sent.length < 2 * EVENTS_BEFORE_KILL);
  watcher.child.stdin!.end(JSON.stringify({ earlier, last: sent.at(-1) }));
  assert.equal(await watcher.exit, 0, watcher.output);
  assert.deepEqual(JSON.parse(watcher.stdout), { viem: sent, ethers: sent, errors: [] });
  console.log(`viem and ethers each saw ${sent.length} of ${sent.length} events, once and in order`);
  await servicers[1]!.start();
}
