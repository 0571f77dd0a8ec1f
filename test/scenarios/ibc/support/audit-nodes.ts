import assert from 'node:assert/strict';
import { AdminClient } from '#nodes/admin.ts';
import { potorooOrThrow } from '#test/support/command.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

/** Asserts that all nodes have the same blocks and a sound database, and that no node or actor crashed by itself. */
export async function auditNodes(network: TestNetwork): Promise<void> {
  assert.deepEqual(network.exits, []);
  await network.assertAgreement(network.numbers);
  for (const { home } of network.nodes) {
    const crashed = (await new AdminClient(home).status()).filter(({ lastDeath }) => lastDeath !== null);
    assert.deepEqual(crashed, []);
    await potorooOrThrow('db', 'check', '--home', home);
  }
}
