import { sha256 } from '#wasm/hash/hash.ts';
import { concatBytes, viewOf } from '#wasm/slices.ts';
import { max, min } from '../encoding/bigint.ts';
import { toHex } from '../encoding/hex.ts';
import type { Epoch, Weight } from '../state/epoch.ts';
import { FIRST_OPEN_ROUND } from './leader-schedule.ts';
import type { Validator, ValidatorSet } from './validators.ts';

/**
 * The leader schedule of protocol version 5. Each view draws from the epoch's weights, which never move. A validator
 * that has left or is absent only passes its own turns to later draws.
 */

/** A validator that has missed this many consecutive blocks is absent. With 10, leaving out votes would win turns. */
export const EPOCH_ABSENT_AFTER_BLOCKS = 30;

/** While a third of the weight is eligible, all of these draws fail in less than one of 10^11 views. */
const DRAWS = 64;

const DOMAIN = /* @__PURE__ */ new TextEncoder().encode('potoroo/leader/1');

/** Hex addresses in ascending order, each with the running total of the weights. */
type DrawTable = readonly { readonly address: string; readonly end: bigint }[];

/** What the leaders of an epoch and a validator set are drawn from. Keep it for as long as neither changes. */
export interface EpochSchedule {
  readonly seed: Uint8Array;
  readonly set: ValidatorSet;
  readonly table: DrawTable;
  /** Includes the weights of the validators that have left the set. */
  readonly totalWeight: bigint;
  /** By hex address. 0 for a validator that has no turns in this epoch. */
  weightOf(address: string): bigint;
  /**
   * True if the set's powers and its members' weights have less than half in common. Open rounds then draw from the
   * set, or a dead founder would lead nearly all of them and halt a chain whose other validators have a quorum.
   */
  readonly isOutgrown: boolean;
}

/** @param epoch any but epoch 0 */
export function epochSchedule({ seed, leaders }: Pick<Epoch, 'seed' | 'leaders'>, set: ValidatorSet): EpochSchedule {
  const weights = new Map(leaders.map(({ address, weight }) => [toHex(address), weight]));
  const weightOf = (address: string): bigint => weights.get(address) ?? 0n;
  let [weightInSet, common] = [0n, 0n];
  for (const { address, power } of set.list) {
    const weight = weightOf(toHex(address));
    weightInSet += weight;
    common += min(weight, power);
  }
  const isOutgrown = max(set.totalPower, weightInSet) > 2n * common;
  const table = drawTable(leaders);
  return { seed, set, table, totalWeight: table.at(-1)!.end, weightOf, isOutgrown };
}

/**
 * The leader of a view. Before the open rounds, absent validators and the leaders of earlier rounds are skipped.
 * @param absent hex addresses
 */
export function drawLeader(
  schedule: EpochSchedule,
  absent: ReadonlySet<string>,
  height: bigint,
  round: number,
): Validator {
  const { set } = schedule;
  if (round >= FIRST_OPEN_ROUND) return set.byAddress(drawEligible(schedule, () => false, height, round))!;
  const leaders: string[] = [];
  const isSkipped = (address: string): boolean => absent.has(address) || leaders.includes(address);
  while (leaders.length <= round) leaders.push(drawEligible(schedule, isSkipped, height, leaders.length));
  return set.byAddress(leaders[round]!)!;
}

function drawEligible(
  { seed, set, table, isOutgrown }: EpochSchedule,
  isSkipped: (address: string) => boolean,
  height: bigint,
  round: number,
): string {
  const draws = isOutgrown && round >= FIRST_OPEN_ROUND ? 0 : DRAWS;
  for (let index = 0; index < draws; index++) {
    const address = draw(table, seed, height, round, index);
    if (set.byAddress(address) !== undefined && !isSkipped(address)) return address;
  }
  const members = set.list.map(({ address, power }) => ({ address, weight: power }));
  const eligible = members.filter(({ address, weight }) => weight > 0n && !isSkipped(toHex(address)));
  return draw(drawTable(eligible.length > 0 ? eligible : members), seed, height, round, DRAWS);
}

function drawTable(weights: readonly Weight[]): DrawTable {
  let end = 0n;
  return weights.map(({ address, weight }) => {
    end += weight;
    return { address: toHex(address), end };
  });
}

function draw(table: DrawTable, seed: Uint8Array, height: bigint, round: number, index: number): string {
  const numbers = new Uint8Array(16);
  const view = viewOf(numbers);
  view.setBigUint64(0, height);
  view.setUint32(8, round);
  view.setUint32(12, index);
  const point = BigInt(`0x${toHex(sha256(concatBytes([DOMAIN, seed, numbers])))}`) % table.at(-1)!.end;
  return table.find(({ end }) => end > point)!.address;
}
