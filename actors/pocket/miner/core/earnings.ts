import * as z from 'zod';
import type { RelayLogId } from '#actors/pocket/relay/wire/log-name.ts';
import { toHex } from '#chain/encoding/hex.ts';

/** The number of settled sessions that stay in the list. The totals include all of them. */
const MAX_SETTLED = 500;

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
});
/** The earnings of one session with one application. */
export type Earning = z.infer<typeof earningSchema>;

const sumsSchema = z.object({ relays: z.int(), claimed: amount, paid: amount, lost: z.int() });
export const earningsSchema = z.object({
  /** Totals over all settled sessions. */
  settled: sumsSchema,
  /** Oldest first. */
  sessions: z.array(earningSchema),
});
/** The content of earnings.json. */
export type Earnings = z.infer<typeof earningsSchema>;

export const NO_EARNINGS: Earnings = { settled: { relays: 0, claimed: '0', paid: '0', lost: 0 }, sessions: [] };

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

/** Adds a newly settled session to the totals, and trims the list. @param claimed uPOKT */
export function withSettled({ settled, sessions }: Earnings, one: Earning, claimed: bigint): Earnings {
  const paid = one.state === 'paid';
  const excess = sessions.filter(isSettled).length - MAX_SETTLED;
  const dropped = new Set(sessions.filter(isSettled).slice(0, Math.max(0, excess)));
  return {
    settled: {
      relays: settled.relays + one.relays,
      claimed: String(BigInt(settled.claimed) + claimed),
      paid: String(BigInt(settled.paid) + (paid ? BigInt(one.upokt) : 0n)),
      lost: settled.lost + (paid ? 0 : one.relays),
    },
    sessions: sessions.filter((entry) => !dropped.has(entry)),
  };
}
