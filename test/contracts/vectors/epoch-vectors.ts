import assert from 'node:assert/strict';
import { drawLeader, epochSchedule } from '#chain/consensus/epoch-schedule.ts';
import { nextDelegated } from '#chain/consensus/epochs.ts';
import { validatorSet } from '#chain/consensus/validators.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Weight } from '#chain/state/epoch.ts';
import type { Tally } from './tally.ts';

type Weights = { address: string; weight: string }[];

/** A leader is named by the byte that its address repeats. */
interface ScheduleCase {
  what: string;
  set: Weights;
  absent: string[];
  leaders: { height: number; rounds_0_to_5: string }[];
  round_0_turns_of_heights_1202_to_2401: Record<string, number>;
}

interface EpochVectors {
  schedule: { seed: string; leaders_table: Weights; cases: ScheduleCase[] };
  epoch_delegated: Record<'self_stakes' | 'old' | 'tokens' | 'delegated', string[]>[];
}

export function isEpochVectors(content: object): content is EpochVectors {
  return 'schedule' in content && 'epoch_delegated' in content;
}

export function checkEpochVectors({ schedule, epoch_delegated }: EpochVectors, tally: Tally): void {
  for (const one of schedule.cases) tally.check('leaders', one.what, () => checkSchedule(schedule, one));
  for (const { self_stakes, old, tokens, delegated } of epoch_delegated) {
    const stake = [...self_stakes, ...old].reduce((sum, amount) => sum + BigInt(amount), 0n);
    tally.check('delegated amounts', tokens.join(), () => {
      assert.deepEqual(nextDelegated(numbered(old), numbered(tokens), stake), numbered(delegated));
    });
  }
}

function checkSchedule({ seed, leaders_table }: EpochVectors['schedule'], expected: ScheduleCase): void {
  const members = parseWeights(expected.set).map(({ address, weight }) => {
    return { address, power: weight, publicKey: new Uint8Array(32), serviceUrl: '' };
  });
  const schedule = epochSchedule({ seed: fromHex(seed), leaders: parseWeights(leaders_table) }, validatorSet(members));
  const leader = (height: number, round: number): string =>
    toHex(drawLeader(schedule, new Set(expected.absent), BigInt(height), round).address).slice(0, 2);
  for (const { height, rounds_0_to_5 } of expected.leaders) {
    assert.equal(Array.from({ length: 6 }, (_, round) => leader(height, round)).join(' '), rounds_0_to_5);
  }
  const turns: Record<string, number> = {};
  for (let height = 1_202; height <= 2_401; height++) {
    const name = leader(height, 0);
    turns[name] = (turns[name] ?? 0) + 1;
  }
  assert.deepEqual(turns, expected.round_0_turns_of_heights_1202_to_2401);
}

function parseWeights(weights: Weights): Weight[] {
  return weights.map(({ address, weight }) => ({ address: fromHex(address), weight: BigInt(weight) }));
}

function numbered(amounts: string[]): Weight[] {
  return amounts.map((amount, index) => ({ address: new Uint8Array(20).fill(index), weight: BigInt(amount) }));
}
