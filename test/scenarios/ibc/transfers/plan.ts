import { SIDES, type Side } from '#local-network/files.ts';
import { numbersFrom } from '#test/crashes/kill-sweep/random.ts';

/** On each side. */
export const USERS = 10;
/** Far more than a user sends home in a run. */
const GRANT_UPOKT = 1_000_000_000_000n;
const MAX_AMOUNT = 1_000_000;
/** Longer than any run. */
const LONG_TIMEOUT_MS = 3_600_000;
/** Around the time that a delivery takes, so that packets race their timeouts. */
const SHORT_TIMEOUT_MS = { min: 1_000, max: 8_000 };
const MAX_DOWN_MS = 3_000;

type Random = () => number;

export interface Transfer {
  readonly from: Side;
  readonly sender: number;
  /** A user of the other side, or something that cannot receive tokens. */
  readonly receiver: number | 'malformed' | 'pool';
  /** A voucher goes home, and uPOKT goes abroad. */
  readonly token: 'upokt' | 'voucher';
  readonly amount: bigint;
  readonly timeoutMs: number;
}

/** Processes that are killed together. Relayer n talks to node n of each side. */
export interface Kill {
  readonly targets: readonly string[];
  readonly downMs: number;
}

const TARGETS = [
  ...['relayer 1', 'relayer 2', 'a1', 'a2', 'a3', 'b1', 'b2', 'b4'].map((target) => [target]),
  ['relayer 1', 'relayer 2'],
  // Neither relayer has both of its nodes.
  ['a1', 'b2'],
  // The chain halts.
  ['a1', 'a2'],
  ['b2', 'b3'],
];
/** The kills of a short run. Transfers go both ways, so one network is enough. */
const FEW_TARGETS = [['relayer 1', 'relayer 2'], ['a1'], ['a1', 'a2']];
/** A run of this many transfers has a whole round of kills, and every case must occur in it. */
const THOROUGH_TRANSFERS = 200;
const TRANSFERS_PER_ROUND = 500;

export interface Plan {
  readonly isThorough: boolean;
  /** Those after the grants. */
  readonly transfers: readonly Transfer[];
  readonly kills: readonly Kill[];
}

/** @param count the number of transfers, with the grants */
export function planRun(count: number, seed: number): Plan {
  const isThorough = count >= THOROUGH_TRANSFERS;
  const random = numbersFrom(seed);
  const rounds = Array.from({ length: Math.ceil(count / TRANSFERS_PER_ROUND) }, () =>
    planKills(isThorough ? TARGETS : FEW_TARGETS, random),
  );
  return { isThorough, transfers: planTransfers(count - planGrants().length, random), kills: rounds.flat() };
}

export function opposite(side: Side): Side {
  return side === 'a' ? 'b' : 'a';
}

export function canTimeOut({ timeoutMs }: Transfer): boolean {
  return timeoutMs < LONG_TIMEOUT_MS;
}

/** The first transfers, which give every user vouchers to send home. */
export function planGrants(): Transfer[] {
  const grant = { token: 'upokt', amount: GRANT_UPOKT, timeoutMs: LONG_TIMEOUT_MS } as const;
  return SIDES.flatMap((from) =>
    Array.from({ length: USERS }, (_, user) => ({ ...grant, from, sender: user, receiver: user })),
  );
}

/** Token, receiver and timeout are independent, so that all combinations occur. */
function planTransfers(count: number, random: Random): Transfer[] {
  const below = (limit: number): number => Math.floor(random() * limit);
  const { min, max } = SHORT_TIMEOUT_MS;
  return Array.from({ length: count }, () => ({
    from: SIDES[below(2)]!,
    sender: below(USERS),
    receiver: random() < 0.15 ? (['malformed', 'pool'] as const)[below(2)]! : below(USERS),
    token: random() < 0.4 ? 'voucher' : 'upokt',
    amount: BigInt(1 + below(MAX_AMOUNT)),
    timeoutMs: random() < 0.25 ? min + below(max - min) : LONG_TIMEOUT_MS,
  }));
}

/** One round through these targets, in a random order. */
function planKills(all: readonly string[][], random: Random): Kill[] {
  const round = all.map((targets) => ({ targets, rank: random() })).sort((a, b) => a.rank - b.rank);
  return round.map(({ targets }) => ({ targets, downMs: Math.floor(random() * MAX_DOWN_MS) }));
}
