import { min } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { BASE_TARGET, nextAverage } from '#chain/pricing/relay-mining.ts';
import { drawOf } from '#chain/relays/claim-draw.ts';
import { readUnitSum } from '#chain/relays/relay-path.ts';
import { assignSeats, rankServicers, sessionId } from '#chain/relays/session.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_SERVICER } from '#chain/state/actor.ts';
import { type ClaimId, claimedBytes, claimKey } from '#chain/state/relays/claim.ts';
import { reportedBytes, reportKey } from '#chain/state/relays/report.ts';
import type { MessageClaim, MessageProof, MessageReport, MessageReportProof } from '#chain/transactions/messages.ts';
import {
  isActive,
  numberIn,
  type PlainActor,
  type PlainResult,
  type PlainSession,
  type PlainState,
  STAKE_POOLS,
  TYPE_NAMES,
  windowsOf,
} from './plain-state.ts';

/** Sessions, claims and reports in the plain model. It shares only the vector-tested hashes with the ledger. */

export function beginSessions(state: PlainState, beacon: Uint8Array): void {
  const last = state.sessions.at(-1);
  for (const session of state.sessions) if (windowsOf(session).proofOpen === state.height) session.proofSeed = beacon;
  if (last !== undefined && state.height < windowsOf(last).next) return;
  state.sessionNumber++;
  state.sessions.push({
    height: last === undefined ? 0n : state.height,
    seed: beacon,
    proofSeed: new Uint8Array(),
    params: state.inForce,
    actors: state.before,
    services: structuredClone(state.services),
  });
  for (const [id, service] of state.services) {
    if (service.paid === 0n && service.target === null) {
      const isMined = state.sessions.some(({ services }) => services.get(id)?.target);
      if (service.owner === null && !isMined) state.services.delete(id);
      continue;
    }
    const [worth, granularity] = priceIn(state.isVersion4 && last ? last : state.sessions.at(-1)!, id);
    const relays = worth === 0n ? 0n : (service.paid * granularity) / worth;
    const wanted = state.param('target_num_relays');
    service.average = service.average === 0n ? relays : nextAverage(service.average, relays);
    service.target = service.average > wanted ? (BASE_TARGET * wanted) / service.average : null;
    service.paid = 0n;
  }
}

/** A relay is worth the first number divided by the second. */
function priceIn({ params, services }: PlainSession, service: string): [bigint, bigint] {
  const worth = numberIn(params, 'compute_units_to_tokens_multiplier') * (services.get(service)?.units ?? 1n);
  return [worth, numberIn(params, 'compute_unit_cost_granularity')];
}

type SessionKey = Omit<ClaimId, 'servicer'>;

export function idOfSession(session: PlainSession, application: PlainActor, service: string): Uint8Array {
  return sessionId(session, service, application.key.publicKey, application.zone);
}

/** The servicers or fishermen of a session, as they were when it began. */
export function seated(
  state: PlainState,
  type: number,
  { application, service, sessionHeight }: SessionKey,
): PlainActor[] {
  const session = state.session(sessionHeight);
  const takesPart = (actor: PlainActor): boolean => isActive(actor) && actor.chains.includes(service);
  const app = session?.actors.get(`${ACTOR_APP}/${toHex(application)}`);
  if (session === undefined || app === undefined || !takesPart(app)) return [];
  const isListed = ({ key }: PlainActor) =>
    type === ACTOR_SERVICER || session.params.get('fisherman_allow_list')!.includes(key.hex);
  const members = [...session.actors.values()].filter((one) => one.type === type && takesPart(one) && isListed(one));
  const line = rankServicers(
    session.seed,
    members.map((actor) => ({ actor, address: actor.key.address })),
  ).map(({ actor }) => actor);
  const seats = numberIn(session.params, type === ACTOR_SERVICER ? 'servicers_per_session' : 'fisherman_per_session');
  const near = line.filter(({ zone }) => zone !== '' && zone === app.zone);
  return assignSeats(line, idOfSession(session, app, service), Number(seats), near);
}

function hasSeat(state: PlainState, type: number, address: Uint8Array, claimId: SessionKey): boolean {
  return seated(state, type, claimId).some(({ key }) => key.hex === toHex(address));
}

/** The height at which a claim or report of this block settles, or null outside the window. */
function settlesAt(state: PlainState, sessionHeight: bigint): bigint | null {
  const session = state.session(sessionHeight);
  if (session === undefined) return null;
  const { claimOpen, claimClose, proofClose } = windowsOf(session);
  return claimOpen <= state.height && state.height <= claimClose ? proofClose + state.height - claimOpen : null;
}

export function claim(state: PlainState, message: MessageClaim): boolean {
  const key = toHex(claimKey(message));
  const settles = settlesAt(state, message.sessionHeight);
  if (settles === null || state.claims.has(key) || !hasSeat(state, ACTOR_SERVICER, message.servicer, message))
    return false;
  if (state.actorFor(ACTOR_SERVICER, message.servicer, message.signer) === undefined) return false;
  const { actors, services, params } = state.session(message.sessionHeight)!;
  const { stake, chains } = actors.get(`${ACTOR_APP}/${toHex(message.application)}`)!;
  const cap = stake / BigInt(4 * chains.length * seated(state, ACTOR_SERVICER, message).length);
  const target = services.get(message.service)?.target ?? BASE_TARGET;
  const worth = readUnitSum(message.root) * BASE_TARGET * numberIn(params, 'compute_units_to_tokens_multiplier');
  const amount = min(worth / (target * numberIn(params, 'compute_unit_cost_granularity')), cap);
  lowerStake(state, state.actor(ACTOR_APP, message.application)!, amount);
  state.claims.set(key, { ...message, amount, settles, proved: false });
  return true;
}

export function report(state: PlainState, message: MessageReport): boolean {
  const key = toHex(reportKey(message));
  const settles = settlesAt(state, message.sessionHeight);
  if (settles === null || state.reports.has(key) || !hasSeat(state, ACTOR_SERVICER, message.servicer, message))
    return false;
  if (!hasSeat(state, ACTOR_FISHERMAN, message.fisherman, message)) return false;
  if (state.actorFor(ACTOR_FISHERMAN, message.fisherman, message.signer) === undefined) return false;
  state.reports.set(key, { ...message, settles, proved: false });
  return true;
}

/** @param isSound true if the record was signed and priced as the session requires */
export function prove(state: PlainState, message: MessageProof | MessageReportProof, isSound: boolean): boolean {
  const isClaim = message.type === 'utility.MessageProof';
  const open = isClaim ? state.claims.get(toHex(claimKey(message))) : state.reports.get(toHex(reportKey(message)));
  if (open === undefined || open.proved || !isSound) return false;
  const author = isClaim
    ? state.actorFor(ACTOR_SERVICER, message.servicer, message.signer)
    : state.actorFor(ACTOR_FISHERMAN, message.fisherman, message.signer);
  const { proofOpen, proofClose } = windowsOf(state.session(message.sessionHeight)!);
  open.proved = author !== undefined && proofOpen <= state.height && state.height <= proofClose && isDrawn(state, open);
  return open.proved;
}

type Open = (MessageClaim & { amount: bigint }) | MessageReport;

function amountOf(open: Open): bigint {
  return 'amount' in open ? open.amount : 10_000n * BigInt(Math.min(open.answered, 100));
}

function isDrawn(state: PlainState, open: Open): boolean {
  if ('answered' in open && open.answered === 0) return false;
  const { params, proofSeed } = state.session(open.sessionHeight)!;
  const draw = drawOf('amount' in open ? claimedBytes(open) : reportedBytes(open), proofSeed);
  const limit = (numberIn(params, 'proof_request_probability_ppm') * 2n ** 64n) / 1_000_000n;
  return (
    amountOf(open) >= numberIn(params, 'proof_requirement_threshold') || BigInt(`0x${toHex(draw).slice(0, 16)}`) < limit
  );
}

/** Fines the author if a required proof is missing. Returns true if the claim or report stands. */
function stands(state: PlainState, open: Open & { proved: boolean }, author: PlainActor): boolean {
  const { params } = state.session(open.sessionHeight)!;
  const threshold = numberIn(params, 'proof_requirement_threshold');
  const fine = (min(amountOf(open), threshold) * numberIn(params, 'proof_missing_penalty')) / threshold;
  if (!isDrawn(state, open)) return author.stake >= fine;
  if (open.proved) return true;
  state.move(STAKE_POOLS[author.type]!, null, min(fine, author.stake));
  lowerStake(state, author, min(fine, author.stake));
  return false;
}

export function settle(state: PlainState): void {
  for (const open of takeDue(state, state.reports)) {
    const fisherman = state.actor(ACTOR_FISHERMAN, open.fisherman)!;
    if (!stands(state, open, fisherman)) continue;
    state.move('DAO', fisherman.output, min(amountOf(open), state.balance('DAO')));
    const card = `${toHex(open.servicer)}/${open.service}`;
    state.results.set(card, [
      ...(state.results.get(card) ?? []),
      [open.samples, open.correct, Number.POSITIVE_INFINITY],
    ]);
    expireResults(state, open.servicer);
  }
  for (const open of takeDue(state, state.claims)) {
    if (stands(state, open, state.actor(ACTOR_SERVICER, open.servicer)!)) pay(state, open);
    else state.actor(ACTOR_APP, open.application)!.stake += open.amount;
  }
  state.sessions = state.sessions.filter((session) => windowsOf(session).last > state.height);
}

function takeDue<T extends { settles: bigint }>(state: PlainState, all: Map<string, T>): T[] {
  const due = [...all].filter(([, { settles }]) => settles === state.height).sort(([a], [b]) => (a < b ? -1 : 1));
  for (const [key] of due) all.delete(key);
  return due.map(([, open]) => open);
}

function pay(state: PlainState, { amount, servicer, service, sessionHeight }: MessageClaim & { amount: bigint }): void {
  let left = amount;
  const give = (to: string | null, part: bigint): void => {
    state.move('AppStakePool', to, part);
    left -= part;
  };
  give('DAO', (amount * 45n) / 1_000n);
  give('ProposerReward', (amount * 14n) / 100n);
  give(state.services.get(service)?.owner ?? 'DAO', amount / 40n);
  expireResults(state, servicer);
  const results = state.results.get(`${toHex(servicer)}/${service}`);
  const hasFewSamples = state.isVersion4 && (results ?? []).reduce((sum, [samples]) => sum + samples, 0) < 20;
  const score = hasFewSamples ? 1_000_000n : scoreOf(results);
  if (score < 950_000n) give(null, score < 500_000n ? left : left - (left * score) / 1_000_000n);
  const kept = left;
  const { shares, output } = state.session(sessionHeight)!.actors.get(`${ACTOR_SERVICER}/${toHex(servicer)}`)!;
  for (const [address, points] of shares) give(address, (kept * BigInt(points)) / 10_000n);
  give(output, left);
  if (!state.isVersion2) return;
  const [[worthThen, perThen], [worthNow, perNow]] = [
    priceIn(state.session(sessionHeight)!, service),
    priceIn(state.sessions.at(-1)!, service),
  ];
  const repriced = worthThen === 0n ? 0n : (amount * perThen * worthNow) / (worthThen * perNow);
  state.service(service).paid += state.isVersion4 ? repriced : amount;
}

function expireResults(state: PlainState, servicer: Uint8Array): void {
  if (!state.isVersion4) return;
  const fresh = state.sessionNumber + Number(state.param('report_card_sessions'));
  for (const [card, results] of state.results) {
    if (!card.startsWith(toHex(servicer))) continue;
    const dated = results
      .slice(-24)
      .map(([samples, correct, expiry]): PlainResult => [samples, correct, Number.isFinite(expiry) ? expiry : fresh]);
    const kept = dated.filter(([, , expiry]) => expiry > state.sessionNumber);
    if (kept.length > 0) state.results.set(card, kept);
    else state.results.delete(card);
  }
}

export function scoreOf(results: readonly PlainResult[] = [[1, 1, 0]]): bigint {
  const sum = (column: 0 | 1): bigint => BigInt(results.slice(-24).reduce((total, row) => total + row[column], 0));
  return (1_000_000n * sum(1)) / sum(0);
}

function lowerStake(state: PlainState, actor: PlainActor, amount: bigint): void {
  actor.stake -= amount;
  if (actor.stake < 0n) throw new Error('a stake is overdrawn');
  if (10n * actor.stake < state.param(`${TYPE_NAMES[actor.type]}_minimum_stake`) && actor.leaves === null)
    state.unstake(actor);
}
