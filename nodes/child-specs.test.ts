import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeConfigSchema } from '#config/schema.ts';
import { VirtualNode, virtualChild } from '#runtime/testing/virtual-node.ts';
import { backoffGroup } from './child-specs.ts';

test('a group backs off only if its crashes fall within one restart_period_ms', async () => {
  const crashTwice = async (restart_period_ms: number) => {
    const config = nodeConfigSchema.parse({ supervision: { max_restarts: 1, restart_period_ms } });
    const node = new VirtualNode([backoffGroup(config, 'group', [virtualChild('a')])]);
    await node.settled(node.supervisor.start());
    await node.crash('a', 5_000);
    await node.crash('a', 2_000);
    return node.phase('a');
  };
  assert.deepEqual([await crashTwice(2_000), await crashTwice(10_000)], ['running', 'resting']);
});
