import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { homeLayout } from '../../../actors/home-layout.ts';
import { parseGenesis } from '../../../actors/pocket/chain/genesis/parse-genesis.ts';
import type { LocalnetLayout } from '../../../local-network/files.ts';
import { LoadDriver } from '../../../local-network/load/driver.ts';
import { isSettled } from '../../../local-network/load/transaction-tracker.ts';
import { verifyChain } from '../../../local-network/verify.ts';
import { latestHeight } from '../../../sdk/node/block-hashes.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { until } from '../command.ts';

/** What it takes to sign transfers from a local network's load accounts. */
export function loadKeysOf(layout: LocalnetLayout) {
  const { networkId, txWindowBlocks } = parseGenesis(readFileSync(homeLayout(layout.home(1)).genesis, 'utf8'));
  return { seed: Buffer.from(readFileSync(layout.loadSeed, 'utf8').trim(), 'hex'), networkId, txWindowBlocks };
}

/** A load driver for a local network that remembers every accepted transaction. */
export function loadOn(layout: LocalnetLayout, urls: readonly string[], rate: number): LoadDriver {
  return new LoadDriver({ urls, rate, ...loadKeysOf(layout), remember: true });
}

/** Stops the load. Every accepted transaction must be committed once on every node, and the chains must be equal. */
export async function assertNothingLost(driver: LoadDriver, clients: readonly NodeClient[]): Promise<void> {
  driver.halt();
  await until('all is committed', () => isSettled(driver.figures()));
  const heights = await Promise.all(clients.map(latestHeight));
  const to = Math.max(...heights);
  await until(`height ${to}`, async () => Math.min(...(await Promise.all(clients.map(latestHeight)))) >= to);
  const accepted = driver.acceptedHashes();
  await assertOneChain(clients, to, accepted);
  assert.ok(accepted.length > 0, 'there was a load');
}

/** Asserts that all nodes have the same chain up to height `to`, with each of these transactions once. */
export async function assertOneChain(
  clients: readonly NodeClient[],
  to: number,
  accepted: readonly string[],
): Promise<void> {
  const verdict = await verifyChain(clients, { from: 1, to }, accepted);
  assert.equal(verdict.difference, '');
  assert.equal(verdict.committed, accepted.length);
  assert.equal(verdict.repeated, 0);
}
