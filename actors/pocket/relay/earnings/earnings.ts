import * as z from 'zod';
import type { RelayLogId } from '#actors/pocket/relay/wire/log-name.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { submissionFees } from '#chain/transactions/fees.ts';

/** The number of settled sessions that stay in the list. The totals include all of them. */
export const MAX_SETTLED = 500;
/** The number of daily sums, one for each day and service. The file is rewritten every second, so it must stay small. */
export const MAX_DAILY_SUMS = 2_000;

const amount = z.string().regex(/^\d+$/);

const earningSchema = z.object({
  servicer: z.string(),
  application: z.string(),
  service: z.string(),
  session_height: z.string(),
  /** Relays in the log, and the sum of their compute units. */
  relays: z.int(),
  units: amount,
  /** The session's difficulty target in hex, empty if every relay counts. Absent until the miner has looked it up. */
  target: z
    .string()
    .regex(/^(?:[0-9a-f]{64})?$/)
    .optional(),
  /** The share of the served relays that count and are in the log. */
  probability: z.number().optional(),
  /** `proved`: a proof was required and is committed. */
  state: z.enum(['served', 'claimed', 'proved', 'paid', 'lost']),
  /** uPOKT: the claimed amount, or the servicer's share once it is paid. */
  upokt: amount,
  /** The claim is settled at the end of this block. Null until it is claimed. */
  settle_height: z.string().nullable(),
  /** True once the claim is selected for a proof. */
  proof_needed: z.boolean(),
  /** Why it is lost or delayed; empty otherwise. */
  reason: z.string(),
  /** True while it is not claimed because the claim would lose funds. */
  withheld: z.boolean().optional(),
  /** uPOKT for its claim and proof. Absent until it is claimed or settled, and in what release 1.0.0 settled. */
  fees: amount.optional(),
  /** uPOKT of stake that were burned for a missing proof. Absent if none were. */
  fine: amount.optional(),
  /** The time of the block that settled it, or that opened its claim window if it was not claimed. */
  time: z.iso.datetime().optional(),
});
/** The earnings of one session with one application. */
export type Earning = z.infer<typeof earningSchema>;

const sumsSchema = z.object({ relays: z.int(), claimed: amount, paid: amount, lost: z.int() });

/** The settled sessions of one service on one day in UTC. */
const dailySumSchema = z.object({
  day: z.iso.date(),
  service: z.string(),
  relays: z.int(),
  lost: z.int(),
  paid: amount,
  fees: amount,
  fines: amount,
});
type DailySum = z.infer<typeof dailySumSchema>;

const watchedCardSchema = z.object({
  servicer: z.string(),
  service: z.string(),
  samples: z.number(),
  correct: z.number(),
  score_ppm: z.number(),
  pay_ppm: z.number(),
  /** The height at which the miner first saw these counts, or last tested them with a claim. */
  since_height: amount,
});
export type WatchedCard = z.infer<typeof watchedCardSchema>;

export const earningsSchema = z.object({
  /** Totals over all settled sessions. */
  settled: sumsSchema,
  /** Oldest first. */
  sessions: z.array(earningSchema),
  /** By day, then by service. They lack what release 1.0.0 settled, which has no times. */
  days: z.array(dailySumSchema).default([]),
  /** The report cards of the keys. */
  cards: z.array(watchedCardSchema).default([]),
  /** `noticed_ms` is when the miner learned of it, which after an outage is long after the block. */
  last_fine: z.object({ servicer: z.string(), session_height: z.string(), noticed_ms: z.number() }).optional(),
});
/** The content of earnings.json. */
export type Earnings = z.infer<typeof earningsSchema>;

export const NO_EARNINGS: Earnings = {
  settled: { relays: 0, claimed: '0', paid: '0', lost: 0 },
  sessions: [],
  days: [],
  cards: [],
};

/** The entry of a session that has not been claimed yet. */
export function newEarning(id: RelayLogId, { relays, units }: { relays: number; units: bigint }): Earning {
  return {
    servicer: toHex(id.servicer),
    application: toHex(id.application),
    service: id.service,
    session_height: String(id.sessionHeight),
    relays,
    units: String(units),
    state: 'served',
    upokt: '0',
    settle_height: null,
    proof_needed: false,
    reason: '',
  };
}

export function isSameSession(one: Earning, other: Earning): boolean {
  const names = ['servicer', 'application', 'service', 'session_height'] as const;
  return names.every((name) => one[name] === other[name]);
}

export function isSettled({ state }: Earning): boolean {
  return state === 'paid' || state === 'lost';
}

/** Marks a claim as committed, and adds the fees that are not in it yet. */
export function asCommitted(one: Earning, isProved: boolean, params: Params): Earning {
  const { submission, proof } = submissionFees('claim', params);
  const isProofNew = isProved && (one.state !== 'proved' || one.fees === undefined);
  const fees = BigInt(one.fees ?? submission) + (isProofNew ? proof : 0n);
  return { ...one, state: isProved ? 'proved' : 'claimed', fees: String(fees), withheld: undefined };
}

/** Adds a newly settled session to the list and to the sums, and trims both. @param claimed uPOKT */
export function withSettled(earnings: Earnings, one: Earning, claimed: bigint, nowMs: number): Earnings {
  const { servicer, service, session_height, relays, time = new Date(nowMs).toISOString() } = one;
  const { settled } = earnings;
  const sums = sumsOf(one);
  return {
    ...earnings,
    settled: {
      relays: settled.relays + relays,
      claimed: String(BigInt(settled.claimed) + claimed),
      paid: String(BigInt(settled.paid) + BigInt(sums.paid)),
      lost: settled.lost + sums.lost,
    },
    sessions: [...earnings.sessions.filter(isSettled), one].slice(-MAX_SETTLED),
    days: withDailySum(earnings.days, { day: time.slice(0, 10), service, ...sums }),
    ...(one.fine !== undefined && { last_fine: { servicer, session_height, noticed_ms: nowMs } }),
  };
}

/** What is added up for settled sessions. */
export type Sums = Omit<DailySum, 'day' | 'service'>;

export function sumsOf({ state, relays, upokt, fees = '0', fine = '0' }: Earning): Sums {
  return { relays, lost: state === 'lost' ? relays : 0, paid: state === 'paid' ? upokt : '0', fees, fines: fine };
}

export function addSums(all: readonly Sums[]): Sums {
  const total = (name: keyof Sums): bigint => all.reduce((sum, one) => sum + BigInt(one[name]), 0n);
  return {
    relays: Number(total('relays')),
    lost: Number(total('lost')),
    paid: String(total('paid')),
    fees: String(total('fees')),
    fines: String(total('fines')),
  };
}

/** Adds the net result in uPOKT, which is negative for a loss. */
export function withNet<T extends Sums>(sums: T): T & { net: string } {
  return { ...sums, net: String(BigInt(sums.paid) - BigInt(sums.fees) - BigInt(sums.fines)) };
}

function withDailySum(days: readonly DailySum[], added: DailySum): DailySum[] {
  const keyOf = ({ day, service }: DailySum): string => `${day} ${service}`;
  const before = days.find((one) => keyOf(one) === keyOf(added));
  const all = before
    ? days.map((one) => (one === before ? { ...one, ...addSums([one, added]) } : one))
    : [...days, added].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  // A day is dropped whole, so that no day shows only some of its services.
  const lastDropped = all.at(-MAX_DAILY_SUMS - 1)?.day ?? '';
  return all.filter(({ day }) => day > lastDropped);
}
