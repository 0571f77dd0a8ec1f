/** What a new user tries first. */

import assert from 'node:assert/strict';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { Reader } from './reader.ts';

const RESTARTED = /^incarnation \d+ is running/m;

/** Pays, finds the payment in SQL, and kills an actor. */
export async function followReadme(network: LocalNetwork): Promise<void> {
  const output = await new Reader(network, 'newcomer', 'README.md').follow('Try it');
  const [, height] = /committed at height (\d+)/.exec(output)!;
  const [alice, bob] = await network.json('keys', 'list');
  assert.match(output, new RegExp(`^${height} +${alice.address} +-1500000$`, 'm'));
  assert.match(output, new RegExp(`^${height} +${bob.address} +1500000$`, 'm'));
  assert.match(output, RESTARTED);
}

/** Does the same without naming a node, and restarts a whole node. */
export async function followStart(network: LocalNetwork): Promise<void> {
  const reader = new Reader(network, 'newcomer', 'docs/start.md');
  const { pid } = network.node(2);
  assert.match(await reader.follow('Pay'), /committed at height.*^balance +\d/ms);
  assert.match(await reader.follow('Query'), /^\d+ +transfer +25000000$/m);
  assert.match(await reader.follow('Break it'), RESTARTED);
  await network.until('node 2 runs again', () => ![pid, null].includes(network.node(2).pid));
}
