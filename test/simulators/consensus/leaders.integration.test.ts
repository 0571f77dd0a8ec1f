import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isCommitVote } from '#actors/pocket/consensus/core/voting/late-votes.ts';
import { eventsOf } from '#actors/pocket/consensus/testing/events.ts';
import { decodeQc, encodeQc, MESSAGE_VOTE, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { EPOCH_ABSENT_AFTER_BLOCKS } from '#chain/consensus/epoch-schedule.ts';
import { ABSENT_AFTER_BLOCKS } from '#chain/consensus/leader-schedule.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type Keys, modelKeys } from './node/keys.ts';
import type { SimulatedNode } from './node/node.ts';
import { extend, failedRounds, missedBy, startUnderLoad, turnsOf } from './testing.ts';
import type { WorldSettings } from './world/settings.ts';
import { World } from './world/world.ts';

/** Leaders and absence in protocol version 4, unless a test names another. epochs.integration.test.ts covers version 5. */

const ELECTIONS = ['round_robin', 'sortition'] as const;
/** In POKT. */
const [MINIMUM_STAKE, LARGE_STAKE] = [15_000n, 1_000_000n];

function network(keys: Keys, settings: Partial<WorldSettings> = {}, protocolVersion = 4): World {
  return new World(keys, 3, settings, { version: protocolVersion }).addValidators();
}

/** The time until height 100 when only the four large validators run. */
function elapsedMs(absent: number, settings: Partial<WorldSettings>, version: number): number {
  const keys = modelKeys(4 + absent, { powerOf: (index) => (index < 4 ? LARGE_STAKE : MINIMUM_STAKE) });
  const world = network(keys, settings, version);
  const chain = startUnderLoad(world.nodes.filter((_, at) => keys.all[at]!.power === LARGE_STAKE));
  // In version 5 the others keep their turns for a third of these blocks, which is not timed.
  if (version === 5) extend(world, chain, EPOCH_ABSENT_AFTER_BLOCKS + 1);
  const startMs = world.nowMs;
  extend(world, chain, 100);
  return world.nowMs - startMs;
}

/** Seven validators, of which the last is 300 ms from all others. Building or executing a block takes 150 ms. */
function distantNetwork(
  settings: Partial<WorldSettings>,
  protocolVersion: number,
): { world: World; far: SimulatedNode } {
  const world = network(modelKeys(7), settings, protocolVersion);
  const far = world.nodes.at(-1)!;
  world.network.carry = (from, to, _, deliver) => world.after(from === far || to === far ? 150 : 10, deliver);
  for (const node of world.nodes) {
    const input = node.input.bind(node);
    node.input = (one) =>
      one.kind === 'proposed' || one.kind === 'executed' ? world.after(150, () => input(one)) : input(one);
  }
  return { world, far };
}

for (const [election, version] of ELECTIONS.flatMap((one) => [[one, 4] as const, [one, 5] as const])) {
  test(`${election}, version ${version}: 20 absent minimum stakes beside four large ones lengthen the block interval by less than a tenth`, (t) => {
    const [alone, beside] = [elapsedMs(0, { election }, version), elapsedMs(20, { election }, version)];
    t.diagnostic(`the blocks take ${alone} ms without them and ${beside} ms with them`);
    assert.ok(beside < 1.1 * alone);
  });
}

for (const [election, version] of ELECTIONS.flatMap((one) => [4, 5, 6].map((version) => [one, version] as const))) {
  test(`${election}, version ${version}: a validator 300 ms from all others is present for every block that it votes for`, () => {
    const { world, far } = distantNetwork({ election }, version);
    const voted = new Set<number>();
    world.filterSent = (node, outbound) => {
      for (const { message } of outbound) if (node === far && isCommitVote(message)) voted.add(Number(message.height));
      return outbound;
    };
    const chain = startUnderLoad(world.nodes);
    extend(world, chain, 40);
    // Under sortition it does not vote when it has the best proof and the others have not waited for that.
    assert.ok(voted.size >= (election === 'sortition' ? 30 : 39));
    // A vote is in the header after next at the latest.
    const missed = missedBy(far, chain);
    for (const height of voted) assert.ok(height > 38 || missed[height] === 0 || missed[height + 1] === 0, `${height}`);
    // Block 2 cannot carry a late vote, because nobody votes for genesis.
    if (election === 'round_robin') assert.equal(Math.max(...missed.slice(2)), 0);
    assert.ok(chain.some(({ block }) => block.header.lateVotes));
  });
}

test('before version 4, a distant validator stays below the built-in limit of five missed blocks', () => {
  const { world, far } = distantNetwork({}, 3);
  const chain = startUnderLoad(world.nodes);
  extend(world, chain, 40);
  assert.ok(Math.max(...missedBy(far, chain.slice(3))) <= 2);
  assert.ok(chain.every(({ block }) => block.header.lateVotes === undefined));
});

test('an offline validator stops costing rounds, also after the others restart, and leads again once it signs', () => {
  const world = network(modelKeys(4, { powerOf: (index) => BigInt(10 + index) }));
  const [offline, ...others] = world.nodes as [SimulatedNode, ...SimulatedNode[]];
  const chain = startUnderLoad(others);
  extend(world, chain, ABSENT_AFTER_BLOCKS + 2);
  assert.ok(failedRounds(chain) > 0);
  others[1]!.crash();
  others[1]!.start();
  extend(world, chain, 35);
  assert.equal(failedRounds(chain.slice(ABSENT_AFTER_BLOCKS + 4)), 0);
  offline.start();
  extend(world, chain, 60);
  assert.ok(turnsOf(offline, chain.slice(35)) > 0);
});

test('COMMIT votes go to the next leader, even in the block that changes who is absent', () => {
  // One of the four has the turn that follows its tenth missed block.
  for (const index of [0, 1, 2, 3]) {
    const world = network(modelKeys(4));
    const running = world.nodes.toSpliced(index, 1);
    const recipients = new Set<string>();
    world.intercept = (_, effect) => {
      if (effect.kind === 'send' && effect.message.type === MESSAGE_VOTE && effect.message.step === STEP_COMMIT) {
        for (const to of effect.to) recipients.add(`${effect.message.height} ${toHex(to)}`);
      }
      return true;
    };
    const chain = startUnderLoad(running);
    extend(world, chain, ABSENT_AFTER_BLOCKS + 4);
    for (const { block } of chain.slice(ABSENT_AFTER_BLOCKS + 1)) {
      assert.ok(recipients.has(`${block.header.height - 1n} ${toHex(block.header.proposerAddress)}`));
    }
  }
});

test('if the validators that may lead do not propose, an absent one gets a turn', () => {
  const world = network(modelKeys(4, { powerOf: (index) => BigInt(10 + index) }));
  const [absent, ...others] = world.nodes as [SimulatedNode, ...SimulatedNode[]];
  world.network.filter = (from, _to, { type }) => from !== absent || type !== MESSAGE_VOTE;
  world.intercept = (node, effect) => {
    if (effect.kind !== 'ask' || effect.ask.kind !== 'propose') return true;
    // Its own proposals would contain its vote.
    return (node === absent) === effect.ask.height > 15n;
  };
  const chain = startUnderLoad([...others, absent]);
  extend(world, chain, 16);
  assert.ok(missedBy(absent, chain)[14]! >= ABSENT_AFTER_BLOCKS);
  assert.equal(turnsOf(absent, chain.slice(15)), 1);
});

test("proposers with a third of the power that leave out a validator's votes do not cost it a turn", () => {
  const world = network(modelKeys(10));
  const [censors, victim] = [world.nodes.slice(0, 3), world.nodes[3]!];
  world.network.filter = (from, to, { type }) =>
    from !== victim || !censors.some((one) => one === to) || type !== MESSAGE_VOTE;
  const chain = startUnderLoad(world.nodes);
  extend(world, chain, 30);
  assert.ok(Math.max(...missedBy(victim, chain)) > 0);
  assert.equal(turnsOf(victim, chain.slice(0, 30)), 3);
});

test('a block with a forged late vote is rejected', () => {
  const world = network(modelKeys(4));
  const [offline, forger, ...others] = world.nodes as [SimulatedNode, SimulatedNode, ...SimulatedNode[]];
  const chain = startUnderLoad([...others, forger]);
  world.intercept = (node, effect) => {
    if (node !== forger || effect.kind !== 'ask' || effect.ask.kind !== 'propose' || effect.ask.height < 3n)
      return true;
    const grandparent = decodeQc(node.disk.committed.at(-2)!.commitQc);
    const signatures = [{ address: offline.options.address, signature: new Uint8Array(64) }];
    effect.ask.lateVotes = encodeQc({ ...grandparent, signatures });
    return true;
  };
  extend(world, chain, 8);
  assert.equal(turnsOf(forger, chain.slice(2)), 0);
  assert.ok(eventsOf(others[0]!, 'rejected').some(({ reason }) => reason === 'block_invalid'));
});
