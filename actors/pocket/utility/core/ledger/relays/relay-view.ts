import type { ActorKey, RelayRequest, RelayStateReply } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_FISHERMAN, ACTOR_SERVICER, ACTOR_VALIDATOR, type Actor, termAt } from '#chain/state/actor.ts';
import { claimKey } from '#chain/state/relays/claim.ts';
import { fromEncodedSession } from '#chain/state/relays/encoded-session.ts';
import { reportKey } from '#chain/state/relays/report.ts';
import { datedCardsKey } from '#chain/state/relays/report-cards.ts';
import { serviceKey } from '#chain/state/relays/service.ts';
import { type PreparedTransaction, readsOfAll } from '../prepared-transaction.ts';
import type { LedgerRules } from '../rules.ts';
import { dueActors } from '../staking.ts';
import type { RelayView } from './relay-overlay.ts';

/** The relay state that a block with these transactions must read. */
export function relayRequest(
  transactions: readonly PreparedTransaction[],
  { staking }: LedgerRules,
  height: bigint,
): RelayRequest {
  const pausedSince = relayTypes(staking).map((type) => ({
    type,
    height: height - staking.get(type)!.maxPauseBlocks - 1n,
  }));
  return {
    height,
    pausedSince: pausedSince.filter((one) => one.height >= 0n),
    actors: distinctActors(readsOfAll(transactions, 'actors')),
    claims: readsOfAll(transactions, 'claims'),
    reports: readsOfAll(transactions, 'reports'),
    services: readsOfAll(transactions, 'services'),
  };
}

/** The claims of a block name the same few actors many times. */
function distinctActors(actors: readonly ActorKey[]): ActorKey[] {
  return [...new Map(actors.map((key) => [`${key.type}/${toHex(key.address)}`, key])).values()];
}

export function relayView(request: RelayRequest, answer: RelayStateReply, { staking }: LedgerRules): RelayView {
  const { reports } = request;
  const seats = new Map(request.claims.map((id, i) => [toHex(claimKey(id)), answer.seats[i]!]));
  const byType = (type: number): [number, ReadonlyMap<string, Actor>] => {
    const actors = answer.actors.filter((actor) => actor.type === type);
    return [type, new Map(actors.map((actor) => [toHex(actor.address), actor]))];
  };
  return {
    actors: new Map(relayTypes(staking).map(byType)),
    read: { ...readKeys(request, answer, relayTypes(staking)), claims: seats },
    staked: new Map(answer.staked.map(({ type, count }) => [type, count])),
    sessions: answer.sessions.map(fromEncodedSession),
    claims: answer.claims,
    reports: answer.reports,
    services: answer.services,
    cards: answer.cards,
    serviceCount: answer.serviceCount,
    served: new Set(answer.served),
    reportSeats: new Set(reports.filter((_, i) => answer.reportSeats[i]).map((id) => toHex(reportKey(id)))),
    seats,
    beacon: answer.beacon,
  };
}

/** Beside what is requested, persistence looks up the service of each claim and the cards of each servicer. */
function readKeys(
  request: RelayRequest,
  answer: RelayStateReply,
  types: readonly number[],
): Omit<RelayView['read'], 'claims'> {
  const keys = (list: readonly Uint8Array[]): Set<string> => new Set(list.map(toHex));
  const addresses = (actors: readonly ActorKey[], type: number): Uint8Array[] =>
    actors.filter((actor) => actor.type === type).map(({ address }) => address);
  const claimed = [...request.claims, ...answer.claims].map(({ service }) => service);
  return {
    actors: new Map(types.map((type) => [type, keys(addresses(request.actors, type))])),
    reports: keys(request.reports.map(reportKey)),
    services: keys([...new Set([...request.services, ...claimed])].map(serviceKey)),
    cards: keys(addresses(answer.actors, ACTOR_SERVICER).flatMap((address) => [address, datedCardsKey(address)])),
  };
}

/** The accounts that the end of the block may pay: for stakes that are paid out, and for due claims and reports. */
export function relayPayees({ actors, claims, reports, services }: RelayView, height: bigint): Uint8Array[] {
  const payees = [...actors.values()].flatMap((ofType) =>
    dueActors(ofType.values(), height).map(({ output }) => output),
  );
  const owners = new Map(services.map(({ id, owner }) => [id, owner]));
  for (const claim of claims.filter(({ settleHeight }) => settleHeight <= height)) {
    const servicer = actors.get(ACTOR_SERVICER)!.get(toHex(claim.servicer))!;
    const { revenueShares = [] } = termAt(servicer, claim.sessionHeight);
    payees.push(servicer.output, ...revenueShares.map(({ address }) => address));
    const owner = owners.get(claim.service);
    if (owner) payees.push(owner);
  }
  for (const report of reports.filter(({ settleHeight }) => settleHeight <= height)) {
    payees.push(actors.get(ACTOR_FISHERMAN)!.get(toHex(report.fisherman))!.output);
  }
  return [...new Map(payees.map((address) => [toHex(address), address])).values()];
}

function relayTypes(staking: LedgerRules['staking']): number[] {
  return [...staking.keys()].filter((type) => type !== ACTOR_VALIDATOR);
}
