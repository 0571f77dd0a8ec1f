import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { type CompleteLink, ID_FORMATS } from '../config.ts';
import type { Funds, Head } from '../core/chain.ts';
import { isOutage } from '../core/repeats.ts';

/** `failed` needs the operator. `unavailable` may pass by itself, as when a node is down or syncing. */
type Status = 'ok' | 'warning' | 'unavailable' | 'failed';
export type CheckResult = readonly [status: Status, detail: string];
/** By the name of each check, in the order in which they run. */
export type Checks = Readonly<Record<string, () => Promise<CheckResult>>>;

export interface Finding {
  readonly chain: string;
  /** An endpoint's host, or the ID of a channel. */
  readonly subject: string;
  readonly check: string;
  readonly status: Status;
  /** What was found, and the fix. */
  readonly detail: string;
}

/** A handshake cannot work around what a relayer of an open channel only warns of. */
export type Purpose = 'link' | 'relay';

/** The clock drift that a client allows. */
const MAX_DRIFT_MS = 60_000;
/** One chain gets five transactions of a handshake. */
const HANDSHAKE_TRANSACTIONS = 5n;

/** Stops at a subject that is unavailable, or fails its first check, because the others would only repeat that. */
export async function runChecks(chain: string, subject: string, checks: Checks): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const [check, run] of Object.entries(checks)) {
    const [status, detail] = await run().catch((error: unknown): CheckResult => {
      const { code, message } = toErrorRecord(error);
      return [isOutage(error) ? 'unavailable' : 'failed', `${code}: ${message}`];
    });
    findings.push({ chain, subject, check, status, detail });
    if (status === 'unavailable' || (status === 'failed' && findings.length === 1)) break;
  }
  return findings;
}

export function isProblem({ status }: Finding): boolean {
  return status === 'failed' || status === 'unavailable';
}

export function describeFinding({ chain, subject, check, detail }: Finding): string {
  return `${chain} (${subject}), ${check}: ${detail}`;
}

/** The problems of a link's two chains and of its own channel ends. */
export function problemsOf({ a, b }: CompleteLink, findings: readonly Finding[]): Finding[] {
  const concerns = ({ chain, subject }: Finding): boolean =>
    [a, b].some((end) => end.chain === chain && (subject === end.channel || !ID_FORMATS.channel.test(subject)));
  return findings.filter(isProblem).filter(concerns);
}

/** @param idleMs how long the chain waits for a transaction before it makes an empty block */
export function checkHead({ chainId, height, timeNs }: Head, isSyncing: boolean, idleMs = 0): CheckResult {
  const where = `${chainId} at height ${height}`;
  if (isSyncing) return ['unavailable', `${where} is still syncing. Wait, or use another node.`];
  const ageMs = Date.now() - Number(timeNs / NS_PER_MS);
  if (ageMs >= -MAX_DRIFT_MS && ageMs <= idleMs + MAX_DRIFT_MS) return ['ok', where];
  const age = `${Math.round(Math.abs(ageMs) / 1_000)} s ${ageMs > 0 ? 'old' : 'in the future'}`;
  return [
    'warning',
    `The latest block of ${where} is ${age}. Unless the chain is idle, check that the node follows it, and this machine's clock.`,
  ];
}

export function checkFunds({ address, denom, balance, fee, minBalance }: Funds, purpose: Purpose): CheckResult {
  const needed = purpose === 'link' ? HANDSHAKE_TRANSACTIONS * fee : fee;
  const found = `${address} has ${balance} ${denom}`;
  if (balance < needed) return ['failed', `${found}, but needs about ${needed}. Send funds to it.`];
  return balance < minBalance
    ? ['warning', `${found}, less than min_balance (${minBalance}). Send funds to it.`]
    : ['ok', found];
}
