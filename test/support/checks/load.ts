import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { LocalnetLayout } from '#local-network/files.ts';
import { verifyChain } from '#local-network/verify.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** What it takes to sign transfers from a local network's load accounts. */
export function loadKeysOf(layout: LocalnetLayout) {
  const { networkId, txWindowBlocks } = parseGenesis(readFileSync(homeLayout(layout.home(1)).genesis, 'utf8'));
  return { seed: Buffer.from(readFileSync(layout.loadSeed, 'utf8').trim(), 'hex'), networkId, txWindowBlocks };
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
