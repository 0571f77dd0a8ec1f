import { ADDRESS_BYTES } from '../../encoding/address.ts';
import {
  decodeCanonical,
  defineFormat,
  encodeCanonical,
  ensure,
  isUint32,
  isUint64,
} from '../../encoding/canonical.ts';
import { toHex } from '../../encoding/hex.ts';
import { MAX_VALUE_BYTES } from '../../encoding/sizes.ts';
import { SERVICE_ID } from '../../encoding/text.ts';
import { ReportCardsSchema } from '../../gen/state_pb.ts';
import { MAX_REPORT_SAMPLES } from './report.ts';

/**
 * From protocol version 4 on, a servicer has up to two entries in the trie. Its dated cards hold every report with its
 * expiry. Its published cards, under its address, are derived from those. Queries and proofs show only the published
 * cards, which must never get a new field: released light clients reject a value that has one.
 */

/** A card covers this many of the latest settled reports. */
export const CARD_REPORTS = 24;
/** Bounds the value of a servicer that keeps changing its services. The card that changed least recently is dropped. */
export const MAX_CARDS = 1_000;

/** Scores and pay factors are in parts per million. */
export const FULL_SCORE = 1_000_000n;
/** Honest backends differ now and then, so a score from here on earns full pay. */
const FULL_PAY_SCORE = 950_000n;
/** A lower score earns nothing. */
const LOWEST_PAID_SCORE = 500_000n;

/** From protocol version 4, a card needs this many samples to be published, or a brief outage would decide it. */
const MIN_SAMPLES = 20;

interface Counts {
  readonly samples: number;
  readonly correct: number;
}

/** The part of a settled report that a card keeps. */
interface ReportResult extends Counts {
  /** The number of the first session in which it no longer counts. Only dated cards have it. */
  readonly expiry?: bigint;
}

/** The latest settled reports on one servicer for one service. */
export interface ReportCard {
  readonly service: string;
  /** Oldest first, at least one. */
  readonly reports: readonly ReportResult[];
}

/** The report cards of a servicer. They are removed when its stake is paid out. */
export interface ReportCards {
  /** 20 bytes. */
  readonly servicer: Uint8Array;
  /** One per service, the most recently changed last. */
  readonly cards: readonly ReportCard[];
}

const CARDS = defineFormat(ReportCardsSchema, 'list of report cards', 'STATE', MAX_VALUE_BYTES);

/** The key of a servicer's dated cards. */
export function datedCardsKey(servicer: Uint8Array): Uint8Array {
  const key = new Uint8Array(servicer.length + 1).fill(1);
  key.set(servicer);
  return key;
}

export function isDated({ cards }: ReportCards): boolean {
  return cards[0]?.reports[0]?.expiry !== undefined;
}

/** The key in the trie. */
export function reportCardsKey(value: ReportCards): Uint8Array {
  return isDated(value) ? datedCardsKey(value.servicer) : value.servicer;
}

/** Those of the dated cards that have enough samples to decide pay, without their expiries. */
export function publishCards({ servicer, cards }: ReportCards): ReportCards {
  return { servicer, cards: cards.filter((card) => cardTotals(card).samples >= MIN_SAMPLES).map(withoutExpiries) };
}

export function withoutExpiries({ service, reports }: ReportCard): ReportCard {
  return { service, reports: reports.map(({ samples, correct }) => ({ samples, correct })) };
}

/** Reduces the entries of the trie to one per servicer: the one with all its reports. */
export function completeCards(entries: readonly ReportCards[]): ReportCards[] {
  const dated = new Set(entries.filter(isDated).map(({ servicer }) => toHex(servicer)));
  return entries.filter((entry) => isDated(entry) || !dated.has(toHex(entry.servicer)));
}

/** The cards after one more settled report. */
export function addToCards({ servicer, cards }: ReportCards, service: string, result: ReportResult): ReportCards {
  const earlier = cards.find((card) => card.service === service)?.reports ?? [];
  const reports = [...earlier, copyResult(result)].slice(-CARD_REPORTS);
  const others = cards.filter((card) => card.service !== service);
  return { servicer, cards: [...others, { service, reports }].slice(-MAX_CARDS) };
}

/**
 * Drops the reports that have expired, and gives an expiry to those without one. Returns `value` itself if nothing
 * changes.
 * @param session the number of the current session
 * @param lifetime in sessions
 */
export function expireReports(value: ReportCards, session: bigint, lifetime: bigint): ReportCards {
  const isCurrent = ({ expiry }: ReportResult): boolean => expiry !== undefined && expiry > session;
  if (value.cards.every(({ reports }) => reports.every(isCurrent))) return value;
  const cards = value.cards.map(({ service, reports }) => ({
    service,
    reports: reports.map((one) => ({ ...one, expiry: one.expiry ?? session + lifetime })).filter(isCurrent),
  }));
  return { servicer: value.servicer, cards: cards.filter(({ reports }) => reports.length > 0) };
}

export function cardTotals({ reports }: ReportCard): Counts {
  const sum = (field: keyof Counts): number => reports.reduce((total, one) => total + one[field], 0);
  return { samples: sum('samples'), correct: sum('correct') };
}

/** The share of correct samples, in parts per million. */
export function cardScore(card: ReportCard): bigint {
  const { samples, correct } = cardTotals(card);
  return (FULL_SCORE * BigInt(correct)) / BigInt(samples);
}

/** The part of its pay that a servicer keeps, in parts per million. Without a card it keeps all. */
export function payFactor(card: ReportCard | undefined): bigint {
  if (card === undefined) return FULL_SCORE;
  const score = cardScore(card);
  if (score >= FULL_PAY_SCORE) return FULL_SCORE;
  return score < LOWEST_PAID_SCORE ? 0n : score;
}

/** The value of a servicer's cards in their trie. @throws STATE_MALFORMED */
export function encodeReportCards(value: ReportCards): Uint8Array {
  check(value);
  return encodeCanonical(ReportCardsSchema, copyCards(value));
}

/** Reads what encodeReportCards wrote. @throws STATE_* */
export function decodeReportCards(bytes: Uint8Array): ReportCards {
  const value = copyCards(decodeCanonical(CARDS, bytes));
  check(value);
  return value;
}

function copyCards({ servicer, cards }: ReportCards) {
  return { servicer, cards: cards.map(({ service, reports }) => ({ service, reports: reports.map(copyResult) })) };
}

function copyResult({ samples, correct, expiry }: ReportResult): ReportResult {
  return expiry ? { samples, correct, expiry } : { samples, correct };
}

function check({ servicer, cards }: ReportCards): void {
  ensure(servicer.length === ADDRESS_BYTES, 'STATE', 'servicer', 'must be 20 bytes');
  const isUnique = new Set(cards.map(({ service }) => service)).size === cards.length;
  ensure(isUnique && cards.length <= MAX_CARDS, 'STATE', 'cards', `must be at most ${MAX_CARDS}, one per service`);
  for (const { service, reports } of cards) {
    ensure(SERVICE_ID.test(service), 'STATE', 'service', 'must be four letters or digits');
    ensure(reports.length >= 1 && reports.length <= CARD_REPORTS, 'STATE', 'reports', `must be 1 to ${CARD_REPORTS}`);
    const rule = `must have 1 to ${MAX_REPORT_SAMPLES} samples, and no more correct ones`;
    ensure(reports.every(isPossible), 'STATE', 'reports', rule);
    const isUniform = reports.every(({ expiry }) => (expiry !== undefined) === isDated({ servicer, cards }));
    ensure(isUniform, 'STATE', 'reports', 'must all have an expiry, or none');
  }
}

function isPossible({ samples, correct, expiry = 0n }: ReportResult): boolean {
  return (
    isUint64(expiry) &&
    isUint32(samples) &&
    isUint32(correct) &&
    samples >= 1 &&
    samples <= MAX_REPORT_SAMPLES &&
    correct <= samples
  );
}
