import { toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { integerParam } from '#chain/state/param-value.ts';
import type { Report } from '#chain/state/relays/report.ts';
import {
  addToCards,
  datedCardsKey,
  expireReports,
  publishCards,
  type ReportCards,
} from '#chain/state/relays/report-cards.ts';
import type { BlockState } from '../block-state.ts';
import type { RecordOverlay } from '../overlays/record-overlay.ts';
import type { RelayOverlay } from './relay-overlay.ts';

/** If a servicer has dated cards, the entry under its address is `publishCards` of them, or absent if that is empty. */
type Cards = RecordOverlay<'card'>;

/** Adds a settled report to its servicer's cards. */
export function addReport(state: BlockState, relays: RelayOverlay, report: Report): void {
  const { servicer, service } = report;
  const cards = addToCards(storedCards(relays.cards, servicer) ?? { servicer, cards: [] }, service, report);
  if (hasRule(state.rules.version, 'expiringReports')) writeDated(relays.cards, expire(state, relays, cards));
  else relays.cards.put(cards);
}

/** The cards that decide a servicer's pay. Expired reports are removed first, so the state shows the basis. */
export function currentCards(state: BlockState, relays: RelayOverlay, servicer: Uint8Array): ReportCards | undefined {
  const stored = storedCards(relays.cards, servicer);
  if (stored === undefined || !hasRule(state.rules.version, 'expiringReports')) return stored;
  const cards = expire(state, relays, stored);
  if (cards !== stored) writeDated(relays.cards, cards);
  return relays.cards.get(toHex(servicer));
}

export function removeCards(cards: Cards, servicer: Uint8Array): void {
  removeIfPresent(cards, servicer);
  removeIfPresent(cards, datedCardsKey(servicer));
}

/** Cards from before protocol version 4, or from a genesis file, are not dated until they are first used. */
function storedCards(cards: Cards, servicer: Uint8Array): ReportCards | undefined {
  return cards.get(toHex(datedCardsKey(servicer))) ?? cards.get(toHex(servicer));
}

function expire({ rules }: BlockState, relays: RelayOverlay, cards: ReportCards): ReportCards {
  return expireReports(cards, relays.sessions.at(-1)!.number, integerParam(rules.params, 'report_card_sessions'));
}

function writeDated(cards: Cards, dated: ReportCards): void {
  removeCards(cards, dated.servicer);
  for (const entry of [dated, publishCards(dated)]) if (entry.cards.length > 0) cards.put(entry);
}

function removeIfPresent(cards: Cards, key: Uint8Array): void {
  if (cards.get(toHex(key)) !== undefined) cards.removeKey(toHex(key));
}
