import type { Logger } from 'pino';
import type { ChainTip } from '#actors/pocket/relay/chain/session-terms.ts';
import type { WatchedCard } from '#actors/pocket/relay/earnings/earnings.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { readRelayRules } from '#chain/relays/relay-rules.ts';
import { integerParam } from '#chain/state/param-value.ts';
import { FULL_SCORE } from '#chain/state/relays/report-cards.ts';
import type { Clock } from '#runtime/clock.ts';
import type { ChainApi } from './io/chain-api.ts';

/** A card changes about once in a session, and a process may hold hundreds of keys. */
const CHECK_MS = 60_000;

type CardId = Pick<WatchedCard, 'servicer' | 'service'>;

export interface CardMonitorOptions {
  readonly api: Pick<ChainApi, 'stakedCards'>;
  /** Hex addresses of the keys. */
  readonly servicers: readonly string[];
  /** The cards that the previous run saved. */
  readonly saved: readonly WatchedCard[];
  readonly clock: Clock;
  readonly log: Logger;
}

/** Follows the report cards of the services that the keys are staked for. It warns when one begins to reduce pay. */
export class CardMonitor {
  readonly #options: CardMonitorOptions;
  #cards: readonly WatchedCard[];
  #nextCheckMs = Number.NEGATIVE_INFINITY;

  constructor(options: CardMonitorOptions) {
    this.#options = options;
    this.#cards = options.saved.filter(({ servicer }) => options.servicers.includes(servicer));
  }

  get cards(): readonly WatchedCard[] {
    return this.#cards;
  }

  /** Reads the cards if that is due. A failure is retried at the next height. */
  async follow(height: bigint): Promise<void> {
    const { servicers, clock } = this.#options;
    if (clock.monotonicMs() < this.#nextCheckMs) return;
    this.#nextCheckMs = Number.POSITIVE_INFINITY;
    try {
      for (const servicer of servicers) await this.#check(servicer, height);
      this.#nextCheckMs = clock.monotonicMs() + CHECK_MS;
    } catch {
      // ChainView logs node outages.
      this.#nextCheckMs = Number.NEGATIVE_INFINITY;
    }
  }

  /**
   * True if a card has not changed for the lifetime of a report. The chain removes expired reports only when a claim or
   * a report settles, so a servicer that believed such a card would never be paid again.
   */
  mayHaveExpired(id: CardId, { height, params }: ChainTip): boolean {
    const card = this.#find(id);
    const { version, blocksPerSession } = readRelayRules(params, 0n);
    if (card === undefined || !hasRule(version, 'expiringReports')) return false;
    return height - BigInt(card.since_height) >= integerParam(params, 'report_card_sessions') * blocksPerSession;
  }

  /** Notes that a claim tests a card. New reports can leave its counts unchanged, so only one claim takes that risk. */
  markTested(id: CardId, height: bigint): void {
    const tested = this.#find(id);
    this.#cards = this.#cards.map((card) => (card === tested ? { ...card, since_height: String(height) } : card));
  }

  #find(id: CardId): WatchedCard | undefined {
    return this.#cards.find(({ servicer, service }) => servicer === id.servicer && service === id.service);
  }

  async #check(servicer: string, height: bigint): Promise<void> {
    const { api, log } = this.#options;
    const listed = await api.stakedCards(servicer, height);
    const cards = listed.map(({ service, samples, correct, score_ppm, pay_ppm }) => {
      const before = this.#find({ servicer, service });
      if (before?.samples === samples && before.correct === correct) return before;
      if (pay_ppm < FULL_SCORE && (before?.pay_ppm ?? FULL_SCORE) >= FULL_SCORE)
        log.warn({ servicer, service, score_ppm, pay_ppm }, 'the report card reduces the pay: check the backend');
      return { servicer, service, samples, correct, score_ppm, pay_ppm, since_height: String(height) };
    });
    this.#cards = [...this.#cards.filter((card) => card.servicer !== servicer), ...cards];
  }
}
