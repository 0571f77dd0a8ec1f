import { ADDRESS_BYTES, parseAddress } from '../encoding/address.ts';
import { formatAmount, parseAmount } from '../encoding/amounts.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure, isUint64 } from '../encoding/canonical.ts';
import { fromHex, toHex } from '../encoding/hex.ts';
import { MAX_VALUE_BYTES, PUBLIC_KEY_BYTES } from '../encoding/sizes.ts';
import { ActorSchema } from '../gen/state_pb.ts';
import { type ActorOptions, actorOptions, findSharesProblem, GEO_ZONE_FIX, isGeoZone } from './actor-options.ts';

export const ACTOR_APP = 1;
export const ACTOR_SERVICER = 2;
export const ACTOR_FISHERMAN = 3;
export const ACTOR_VALIDATOR = 4;
export const ACTOR_GATEWAY = 5;

/** Names of the types as the earlier node prints them, by number. */
export const ACTOR_TYPE_NAMES: readonly string[] = ['', 'application', 'servicer', 'fisherman', 'validator', 'gateway'];

/**
 * True for the types whose stake only their own key can sign. Others trust these addresses, and another account that
 * staked one would control it as its output address: it could report as a listed fisherman, or publish a URL for a
 * delegated gateway.
 */
export function stakesItself(type: number): boolean {
  return type === ACTOR_FISHERMAN || type === ACTOR_GATEWAY;
}

/** Height of an event that has not happened: not paused, not unstaking. */
export const NO_HEIGHT = -1n;

const ACTOR = defineFormat(ActorSchema, 'actor', 'STATE', MAX_VALUE_BYTES);

/** An actor's earlier values, kept for open sessions after it has changed. */
export interface Term extends ActorOptions {
  /** The start height of the last session that this term applies to. */
  until: bigint;
  /** Empty if the actor was inactive. */
  chains: string[];
  /** uPOKT. */
  stake: bigint;
  /** As in Actor. */
  gateways: Uint8Array[];
}

/** A staked participant. */
export interface Actor extends ActorOptions {
  /** ACTOR_APP, ACTOR_SERVICER, ACTOR_FISHERMAN, ACTOR_VALIDATOR or ACTOR_GATEWAY. */
  type: number;
  /** 20 bytes. */
  address: Uint8Array;
  /** 32 bytes. */
  publicKey: Uint8Array;
  /** Four-character ids of the relay chains; empty for validators. */
  chains: string[];
  /** `host:port`, or with http:// or https:// before it; empty for applications. */
  serviceUrl: string;
  /** uPOKT. */
  stakedAmount: bigint;
  /** The height at which it was paused, or NO_HEIGHT. */
  pausedHeight: bigint;
  /** NO_HEIGHT, or when the stake is paid out. */
  unstakingHeight: bigint;
  /** Receives the stake after unstaking. 20 bytes. */
  output: Uint8Array;
  /** Consecutive blocks that a validator has missed. */
  missedBlocks: bigint;
  /** The height of the latest offence that it was slashed for, or 0. */
  punishedHeight: bigint;
  /** By ascending session. Validators have none. */
  terms: Term[];
  /** The 20-byte addresses that may sign relays for an application, ascending. */
  gateways: Uint8Array[];
}

/** The initial fields of a newly staked actor. */
export const NEW_ACTOR: Readonly<
  Pick<Actor, 'pausedHeight' | 'unstakingHeight' | 'missedBlocks' | 'punishedHeight' | 'terms' | 'gateways'>
> = {
  pausedHeight: NO_HEIGHT,
  unstakingHeight: NO_HEIGHT,
  missedBlocks: 0n,
  punishedHeight: 0n,
  terms: [],
  gateways: [],
};

/** True if the actor is neither paused nor unstaking. */
export function isActive({ pausedHeight, unstakingHeight }: Actor): boolean {
  return pausedHeight === NO_HEIGHT && unstakingHeight === NO_HEIGHT;
}

/** The actor's current values. An inactive actor has no services, so it joins no new session. */
export function currentTerm(actor: Actor): Omit<Term, 'until'> {
  const { chains, stakedAmount: stake, gateways } = actor;
  return { chains: isActive(actor) ? chains : [], stake, gateways, ...actorOptions(actor) };
}

/** The actor's values at the start of a session. @param session the session's start height */
export function termAt(actor: Actor, session: bigint): Omit<Term, 'until'> {
  return actor.terms.find(({ until }) => until >= session) ?? currentTerm(actor);
}

/** The value of an actor in the trie of its type. @throws STATE_MALFORMED, AMOUNT_INVALID */
export function encodeActor(actor: Actor): Uint8Array {
  const { type, address, publicKey, chains, serviceUrl, stakedAmount, pausedHeight, unstakingHeight, output } = actor;
  const { missedBlocks, punishedHeight, terms, gateways } = actor;
  checkType(type);
  ensure(address.length === ADDRESS_BYTES, 'STATE', 'address', 'must be 20 bytes');
  checkKey(publicKey);
  ensure(output.length === ADDRESS_BYTES, 'STATE', 'output', 'must be 20 bytes');
  checkTerms(terms);
  checkGateways(gateways);
  checkOptions(actor);
  return encodeCanonical(ActorSchema, {
    actorType: type,
    address: toHex(address),
    publicKey: toHex(publicKey),
    chains,
    serviceUrl,
    stakedAmount: formatAmount(stakedAmount),
    pausedHeight,
    unstakingHeight,
    output: toHex(output),
    missedBlocks,
    punishedHeight,
    terms: terms.map((term) => ({ ...term, stake: formatAmount(term.stake) })),
    gateways,
    ...actorOptions(actor),
  });
}

/** Reads what encodeActor wrote. @throws STATE_*, ADDRESS_INVALID, AMOUNT_INVALID, HEX_INVALID */
export function decodeActor(bytes: Uint8Array): Actor {
  const wire = decodeCanonical(ACTOR, bytes);
  const publicKey = fromHex(wire.publicKey);
  checkType(wire.actorType);
  checkKey(publicKey);
  const terms = wire.terms.map(({ until, chains, stake, gateways, ...options }) => ({
    until,
    chains,
    gateways,
    stake: parseAmount(stake),
    ...actorOptions(options),
  }));
  checkTerms(terms);
  checkGateways(wire.gateways);
  checkOptions(wire);
  return {
    type: wire.actorType,
    address: parseAddress(wire.address),
    publicKey,
    chains: wire.chains,
    serviceUrl: wire.serviceUrl,
    stakedAmount: parseAmount(wire.stakedAmount),
    pausedHeight: wire.pausedHeight,
    unstakingHeight: wire.unstakingHeight,
    output: parseAddress(wire.output),
    missedBlocks: wire.missedBlocks,
    punishedHeight: wire.punishedHeight,
    terms,
    gateways: wire.gateways,
    ...actorOptions(wire),
  };
}

function checkTerms(terms: readonly Term[]): void {
  for (const [index, { until, gateways, ...options }] of terms.entries()) {
    const isAscending = index === 0 || terms[index - 1]!.until < until;
    ensure(isAscending && isUint64(until), 'STATE', 'terms', 'must be sorted by session');
    checkGateways(gateways);
    checkOptions(options);
  }
}

function checkOptions({ geoZone, revenueShares = [] }: ActorOptions): void {
  ensure(isGeoZone(geoZone), 'STATE', 'geo_zone', GEO_ZONE_FIX);
  const problem = findSharesProblem(revenueShares);
  ensure(problem === null, 'STATE', 'revenue_shares', problem ?? '');
}

function checkGateways(gateways: readonly Uint8Array[]): void {
  const isAddress = gateways.every(({ length }) => length === ADDRESS_BYTES);
  ensure(isAddress, 'STATE', 'gateways', 'must be addresses of 20 bytes');
}

function checkType(type: number): void {
  ensure(type >= ACTOR_APP && type <= ACTOR_GATEWAY, 'STATE', 'actor_type', 'must be from 1 to 5');
}

function checkKey(publicKey: Uint8Array): void {
  ensure(publicKey.length === PUBLIC_KEY_BYTES, 'STATE', 'public_key', 'must be 32 bytes');
}
