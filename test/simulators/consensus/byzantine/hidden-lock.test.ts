import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import { eventsOf } from '#actors/pocket/consensus/testing/events.ts';
import { decodeQc, MESSAGE_VOTE, STEP_COMMIT, STEP_NEWROUND } from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { modelKeys } from '../node/keys.ts';
import type { SimulatedNode } from '../node/node.ts';
import { signsAnything } from '../node/signer.ts';
import { reach } from '../testing.ts';
import { World } from '../world/world.ts';
import { Coalition } from './coalition.ts';
import { type Behaviour, Liar } from './liar.ts';

/** The victim's messages arrive in time, but after those of every quorum without it. */
const VICTIM_DELAY_MS = 150;
const HEIGHTS = 5;

/**
 * As the leader of round 0, shows the prepareQC to the victim alone. In later rounds, completes the quorum of NEWROUND
 * messages without it, and does not vote. As their leader, hurries all but the victim into the next round.
 */
function hideLock(liar: Liar, victim: SimulatedNode, revealMs: number): Behaviour {
  const { node, world } = liar;
  const entered = new Set<string>();
  return {
    onReceive({ step, type, height, round }) {
      const view = `${height}/${round}`;
      if (step !== STEP_NEWROUND || round === 0 || height !== node.state!.height || entered.has(view)) return;
      entered.add(view);
      liar.send(
        node.forge({ type, height, round, step, blockHash: null, justify: node.state!.tip.commitQc }),
        liar.others,
      );
    },
    onSend({ to, message }) {
      const { type, round, step } = message;
      const isVictim = equalBytes(to, victim.options.address);
      if (round === 0 && (step < STEP_COMMIT || !isLeader(node.state!))) return [{ to, message }];
      if (type === MESSAGE_VOTE || step === STEP_NEWROUND) return [];
      if (round === 0 && isVictim) world.after(revealMs, () => liar.send(message, [to]));
      return round === 0 || isVictim
        ? []
        : [{ to, message: node.forge({ ...message, blockHash: new Uint8Array(32) }) }];
    },
  };
}

/** @param stepMs how much longer the victim's messages take to each further validator */
function slowDown(world: World, victim: SimulatedNode, stepMs: number) {
  const carry = world.network.carry.bind(world.network);
  world.network.carry = (from, to, ...rest) => {
    const delayMs = from === victim ? VICTIM_DELAY_MS + stepMs * Math.max(0, to.index - 2) : 0;
    world.after(delayMs, () => carry(from, to, ...rest));
  };
}

/** The most rounds with an honest leader that failed at one height. */
function lostRounds({ validators = 7, revealMs = 0, stepMs = 0, version = 6, forgets = false }): number {
  const world = new World(modelKeys(validators), 1, {}, { version });
  // At height 1, the leaders are the validators 1, 2, 3 and so on.
  const isHostile = (index: number) => index % 2 === 1 && index < (2 * (validators - 1)) / 3;
  world.addValidators((index) => (isHostile(index) ? { liar: true, signer: signsAnything } : {}));
  const [victim, witness] = world.honest as [SimulatedNode, SimulatedNode];
  for (const node of world.nodes.filter(({ options }) => options.liar)) {
    node.hooks = new Liar(node, world, world.random, new Coalition(), [(liar) => hideLock(liar, victim, revealMs)]);
  }
  slowDown(world, victim, stepMs);
  world.start();
  if (forgets)
    for (const { state } of world.honest) Object.defineProperty(state, 'reportedLock', { get: () => null, set() {} });
  reach(world, HEIGHTS, 600_000, world.honest);

  const honest = world.honest.map(({ options }) => toHex(options.address));
  const views = eventsOf(witness, 'view').filter(({ leader }) => honest.includes(leader));
  const decisions = witness.disk.committed.map(({ commitQc }) => decodeQc(commitQc));
  return Math.max(
    ...decisions.map((qc) => views.filter(({ height, round }) => height === qc.height && round < qc.round).length),
  );
}

for (const [when, revealMs, rounds] of [
  ['at once', 0, 1],
  ['just before the round ends', 1_700, 1],
  ['after the round', 3_000, 0],
] as const) {
  test(`a prepareQC that one validator is shown ${when} costs ${rounds} of the honest leaders' rounds`, () => {
    for (const validators of [4, 7, 10])
      assert.equal(lostRounds({ validators, revealMs }), rounds, `${validators} validators`);
  });
}

test('it costs one round also if that ends before the next leader hears from the locked validator', () => {
  assert.equal(lostRounds({ validators: 4, stepMs: 400 }), 1);
});

test('with three phases it costs none, and without rule V17 one for each hostile leader', () => {
  assert.equal(lostRounds({ version: 5 }), 0);
  assert.ok(lostRounds({ validators: 10, forgets: true }) >= 3);
});
