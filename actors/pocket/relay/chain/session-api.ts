import assert from 'node:assert/strict';
import type { CallOptions } from '#api/client/connection.ts';
import type { StakedActor } from '#api/routes/actors.ts';
import { getSession, type Session as SessionJson } from '#api/routes/relays/relays.ts';
import { parseAmount } from '#chain/encoding/amounts.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { findPricesProblem } from '#chain/pricing/price.ts';
import { parsePricesJson } from '#chain/state/record-json.ts';
import { hasCode } from '#runtime/errors.ts';
import { type Caller, convertAnswer, PINNED } from './node-api.ts';

/**
 * A session as the node reports it. The actors, `prices` and `target` are those from when it began. `target` is null if
 * every relay counts.
 */
export type Session = ReturnType<typeof toSession>;
export type SessionServicer = Session['servicers'][number];

/** The codes for a session that does not exist. The chain refuses a claim or report for it anyway. */
export const NO_SESSION = ['SESSION_APPLICATION_UNKNOWN', 'SESSION_EMPTY'];

/** For a session that has begun and is not settled. A node that does not know it is behind. */
export const OPEN_SESSION = { ...PINNED, isBehind: (result: unknown) => hasCode(result, 'SESSION_UNKNOWN') };

/**
 * @param height any height in the session, or undefined for the session of the next block
 * @throws SESSION_UNKNOWN, SESSION_APPLICATION_UNKNOWN, SESSION_EMPTY, RELAYS_NOT_BEGUN, and the errors of NodeApi
 */
export async function fetchSession(
  api: Caller,
  application: string,
  service: string,
  height: bigint | undefined,
  options?: CallOptions,
): Promise<Session> {
  // The first session begins at 0, which no request can name.
  const request = { app_address: application, chain: service, session_height: height === 0n ? 1n : height };
  const json = await api.call(getSession, request, options);
  return convertAnswer('session', () => toSession(json));
}

function toSession({ service, application, ...json }: SessionJson) {
  const prices = parsePricesJson(service);
  const target = service.target === '' ? null : toBytes(service.target, 32);
  assert(json.session_height >= 0 && json.num_session_blocks >= 1 && findPricesProblem(prices) === null);
  assert(target === null || target.some((byte) => byte !== 0));
  return {
    session_id: toBytes(json.session_id, 32),
    session_height: BigInt(json.session_height),
    num_session_blocks: BigInt(json.num_session_blocks),
    application: { ...toActor(application), gateways: (application.gateways ?? []).map((one) => toBytes(one, 20)) },
    servicers: json.servicers.map(toActor),
    fishermen: json.fishermen.map(toActor),
    target,
    prices,
  };
}

function toActor({ address, public_key, chains, service_url, staked_amount, output_addr }: StakedActor) {
  return {
    address: toBytes(address, 20),
    public_key: toBytes(public_key, 32),
    chains,
    service_url,
    staked_amount: parseAmount(staked_amount),
    output_addr: toBytes(output_addr, 20),
  };
}

function toBytes(text: string, length: number): Uint8Array {
  assert(text.length === 2 * length);
  return fromHex(text);
}
