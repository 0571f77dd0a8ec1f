import { ADDRESS_BYTES } from '../encoding/address.ts';
import { fromHex, toHex } from '../encoding/hex.ts';

const GEO_ZONE = /^[a-z0-9-]{0,16}$/;
export const GEO_ZONE_FIX = 'a geo zone is up to 16 lower-case letters, digits or hyphens';

/** Each share is one more account that a settlement reads and writes. */
const MAX_REVENUE_SHARES = 8;
/** 100 %. */
const ALL_BASIS_POINTS = 10_000;

/** A part of a servicer's pay that goes to another address. */
export interface RevenueShare {
  /** 20 bytes. */
  address: Uint8Array;
  basisPoints: number;
}

/** The optional settings of an actor, from protocol version 2. An empty setting is absent. */
export interface ActorOptions {
  /** Half of the seats of an application's sessions go to servicers in its zone. */
  geoZone?: string;
  /** Servicers only. */
  revenueShares?: RevenueShare[];
}

/** The options that are set, and no other fields. */
export function actorOptions({ geoZone = '', revenueShares = [] }: ActorOptions): ActorOptions {
  return {
    ...(geoZone === '' ? {} : { geoZone }),
    ...(revenueShares.length === 0 ? {} : { revenueShares: copyShares(revenueShares) }),
  };
}

export function copyShares(shares: readonly RevenueShare[]): RevenueShare[] {
  return shares.map(({ address, basisPoints }) => ({ address, basisPoints }));
}

/** True for a valid zone, or for none. */
export function isGeoZone(zone: string | undefined): boolean {
  return GEO_ZONE.test(zone ?? '');
}

/** The rule that the shares break, or null. */
export function findSharesProblem(shares: readonly RevenueShare[]): string | null {
  if (shares.length > MAX_REVENUE_SHARES) return `a servicer has at most ${MAX_REVENUE_SHARES} revenue shares`;
  if (shares.some(({ address }) => address.length !== ADDRESS_BYTES)) return 'an address must be 20 bytes';
  if (new Set(shares.map(({ address }) => toHex(address))).size < shares.length) return 'an address is listed twice';
  if (shares.some(({ basisPoints }) => !Number.isInteger(basisPoints) || basisPoints < 1)) {
    return 'a share is a whole number of basis points, at least 1';
  }
  const total = shares.reduce((sum, { basisPoints }) => sum + basisPoints, 0);
  return total > ALL_BASIS_POINTS ? `the shares add up to more than ${ALL_BASIS_POINTS} basis points (100 %)` : null;
}

/** The options under the keys that the API, proofs and genesis files use. */
export interface ActorOptionsJson {
  geo_zone?: string;
  revenue_shares?: { address: string; basis_points: number }[];
}

export function actorOptionsJson({ geoZone, revenueShares }: ActorOptions): ActorOptionsJson {
  return {
    ...(geoZone === undefined ? {} : { geo_zone: geoZone }),
    ...(revenueShares === undefined ? {} : { revenue_shares: sharesJson(revenueShares) }),
  };
}

export function sharesJson(shares: readonly RevenueShare[]): NonNullable<ActorOptionsJson['revenue_shares']> {
  return shares.map(({ address, basisPoints }) => ({ address: toHex(address), basis_points: basisPoints }));
}

/** Reads what actorOptionsJson wrote. It does not validate. */
export function parseActorOptionsJson({ geo_zone, revenue_shares = [] }: ActorOptionsJson): ActorOptions {
  const revenueShares = revenue_shares.map((one) => ({ address: fromHex(one.address), basisPoints: one.basis_points }));
  return actorOptions({ geoZone: geo_zone, revenueShares });
}
