import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NETWORK_ID } from '#actors/pocket/consensus/testing/settings.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { verifyEvidence } from '#chain/transactions/evidence.ts';
import { realKeys, rulesWith } from './node/keys.ts';
import { signsAnything } from './node/signer.ts';
import { World } from './world/world.ts';

test('a validator that runs twice produces evidence against itself, and no other is accused', () => {
  const keys = realKeys(4);
  const world = new World(keys, 3);
  const [twice, ...honest] = keys.validators.list;
  const rules = rulesWith(keys, { highest: () => null, mayPrepare: () => true });
  for (const skewMs of [0, 7]) world.add({ address: twice!.address, rules, signer: signsAnything, liar: true, skewMs });
  for (const { address } of honest) world.add({ address });
  world.start();
  const evidence = () => world.honest.flatMap((node) => node.evidence);
  assert.ok(world.run(30_000, () => evidence().length >= 3));
  for (const one of evidence()) {
    assert.equal(toHex(one.address), toHex(twice!.address));
    assert.ok(verifyEvidence(one, twice!.publicKey, NETWORK_ID));
  }
  for (const node of world.honest) {
    const heights = node.evidence.map(({ first }) => first.height);
    assert.equal(new Set(heights).size, heights.length, 'once for a height');
  }
});

test('an honest network produces no evidence, whatever is lost, duplicated or restarted', () => {
  const world = new World(realKeys(4), 4);
  world.addValidators().start();
  world.network.conditions = { loss: 0.1, duplication: 0.2, lateness: 0.2, reordering: 0, errorRate: 0.02 };
  for (let turn = 0; turn < 8; turn++) {
    world.run(800);
    const node = world.nodes[turn % 4]!;
    node.crash();
    world.after(300, () => node.start());
  }
  for (const node of world.nodes) assert.deepEqual(node.evidence, []);
});
