import { toHex } from '../encoding/hex.ts';
import type { Prices } from '../pricing/price.ts';
import { decodeTarget, relayProbability } from '../pricing/relay-mining.ts';
import type { Bond } from './bond.ts';
import { mapOptions, type VoteOption } from './delegation/vote-option.ts';
import type { Epoch, Weight } from './epoch.ts';
import type { Measurements, Report, ReportId } from './relays/report.ts';
import { cardScore, cardTotals, payFactor, type ReportCards } from './relays/report-cards.ts';
import type { Service, ServiceSettings } from './relays/service.ts';

/** Records as the API, state proofs and SQL views show them. Bytes are hex. */

export interface PricesJson {
  compute_units: number;
  methods: { name: string; units: number }[];
}

export interface ServiceSettingsJson extends PricesJson {
  /** Empty if every relay counts. */
  target: string;
  /** The share of relays that count, from 0 to 1. */
  probability: number;
}

export interface ServiceJson extends ServiceSettingsJson {
  id: string;
  name: string;
  /** Empty if there is none. */
  owner: string;
  average_relays: string;
  paid: string;
  terms: (ServiceSettingsJson & { until: number })[];
}

export interface ReportJson {
  fisherman: string;
  servicer: string;
  application: string;
  service: string;
  session_height: number;
  samples: number;
  answered: number;
  correct: number;
  latency_p50_ms: number;
  latency_p90_ms: number;
  root: string;
  proved: boolean;
  settle_height: number;
}

export interface ReportCardsJson {
  servicer: string;
  cards: { service: string; reports: number; samples: number; correct: number; score_ppm: number; pay_ppm: number }[];
}

interface WeightJson {
  address: string;
  weight: string;
}

export interface EpochJson {
  number: number;
  last_height: number;
  seed: string;
  leaders: WeightJson[];
  next_leaders: WeightJson[];
  delegated: WeightJson[];
}

export interface BondJson {
  validator: string;
  tokens: string;
  shares: string;
  positions: number;
  slashes: number[];
  votes: { id: number; option: VoteOption | null; yes: string; no: string; abstain: string }[];
}

export function epochJson({ number, lastHeight, seed, leaders, nextLeaders, delegated }: Epoch): EpochJson {
  return {
    number: Number(number),
    last_height: Number(lastHeight),
    seed: toHex(seed),
    leaders: leaders.map(weightJson),
    next_leaders: nextLeaders.map(weightJson),
    delegated: delegated.map(weightJson),
  };
}

function weightJson({ address, weight }: Weight): WeightJson {
  return { address: toHex(address), weight: weight.toString() };
}

export function bondJson({ validator, tokens, shares, positions, slashes, votes }: Bond): BondJson {
  return {
    validator: toHex(validator),
    tokens: tokens.toString(),
    shares: shares.toString(),
    positions,
    slashes: slashes.map(Number),
    votes: votes.map((vote) => ({ id: Number(vote.id), option: vote.option, ...mapOptions(vote, String) })),
  };
}

export function pricesJson({ computeUnits, methods }: Prices): PricesJson {
  return {
    compute_units: Number(computeUnits),
    methods: methods.map(({ name, units }) => ({ name, units: Number(units) })),
  };
}

export function parsePricesJson({ compute_units, methods }: PricesJson): Prices {
  return {
    computeUnits: BigInt(compute_units),
    methods: methods.map(({ name, units }) => ({ name, units: BigInt(units) })),
  };
}

export function serviceSettingsJson({ target, ...prices }: ServiceSettings): ServiceSettingsJson {
  if (target === null) return { ...pricesJson(prices), target: '', probability: 1 };
  const probability = relayProbability(decodeTarget(target));
  return { ...pricesJson(prices), target: toHex(target), probability };
}

export function serviceJson({ id, name, owner, now, terms, average, paid }: Service): ServiceJson {
  return {
    id,
    name,
    owner: owner === null ? '' : toHex(owner),
    ...serviceSettingsJson(now),
    average_relays: average.toString(),
    paid: paid.toString(),
    terms: terms.map((term) => ({ until: Number(term.until), ...serviceSettingsJson(term) })),
  };
}

export function reportIdJson({ fisherman, servicer, application, service, sessionHeight }: ReportId) {
  return {
    fisherman: toHex(fisherman),
    servicer: toHex(servicer),
    application: toHex(application),
    service,
    session_height: Number(sessionHeight),
  };
}

export function measurementsJson({ samples, answered, correct, latencyP50Ms, latencyP90Ms, root }: Measurements) {
  return { samples, answered, correct, latency_p50_ms: latencyP50Ms, latency_p90_ms: latencyP90Ms, root: toHex(root) };
}

export function reportJson(report: Report): ReportJson {
  const status = { proved: report.proved, settle_height: Number(report.settleHeight) };
  return { ...reportIdJson(report), ...measurementsJson(report), ...status };
}

export function reportCardsJson({ servicer, cards }: ReportCards): ReportCardsJson {
  return {
    servicer: toHex(servicer),
    cards: cards.map((card) => ({
      service: card.service,
      reports: card.reports.length,
      ...cardTotals(card),
      score_ppm: Number(cardScore(card)),
      pay_ppm: Number(payFactor(card)),
    })),
  };
}
