import * as z from 'zod';
import { convertAnswer, PINNED } from '#actors/pocket/relay/chain/node-api.ts';
import { fetchSession, NO_SESSION, OPEN_SESSION } from '#actors/pocket/relay/chain/session-api.ts';
import { Submitter } from '#actors/pocket/relay/chain/submitter.ts';
import type { RelayLogId } from '#actors/pocket/relay/wire/log-name.ts';
import type { CallOptions, Connection } from '#api/client/connection.ts';
import { readAllPages } from '#api/client/paging.ts';
import { getServicer } from '#api/routes/actors.ts';
import { type Claim, listClaims, MAX_SERVICERS } from '#api/routes/relays/relays.ts';
import { listReportCards, type ReportCard } from '#api/routes/relays/services.ts';
import type { RequestOf } from '#api/routes/route.ts';
import { parseAmount } from '#chain/encoding/amounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { claimCap } from '#chain/relays/payment.ts';
import { FULL_SCORE } from '#chain/state/relays/report-cards.ts';
import { orNull } from '#runtime/errors.ts';

/** An unsettled claim, as the node reports it. */
export type OpenClaim = Omit<Claim, 'amount'> & { readonly amount: bigint };

/** The miner's requests to its node. All methods throw the errors of NodeApi. */
export class ChainApi extends Submitter {
  readonly #api: Connection;

  constructor(api: Connection) {
    super(api);
    this.#api = api;
  }

  /** The claims that are open at a height. @param servicers hex addresses */
  async claims(servicers: readonly string[], height: bigint): Promise<OpenClaim[]> {
    const lists: OpenClaim[][] = [];
    for (let at = 0; at < servicers.length; at += MAX_SERVICERS) {
      lists.push(await this.#list({ servicers: servicers.slice(at, at + MAX_SERVICERS), height }));
    }
    return lists.flat();
  }

  /** The claims that were open at a past height. Empty if the node has pruned that state. */
  async pastClaims(parties: { servicer: string; application: string }, height: bigint): Promise<OpenClaim[]> {
    return (await orNull(this.#list({ ...parties, height }), 'HEIGHT_PRUNED')) ?? [];
  }

  async #list(filter: RequestOf<typeof listClaims>): Promise<OpenClaim[]> {
    const claims = await readAllPages(this.#api, listClaims, filter, (page) => page.claims, PINNED);
    return convertAnswer('claims', () => claims.map((claim) => ({ ...claim, amount: parseAmount(claim.amount) })));
  }

  /** A servicer's stake in uPOKT after the block of a height. Null if the node has pruned that state. */
  async stakeAt(address: string, height: bigint): Promise<bigint | null> {
    const actor = await orNull(this.#api.call(getServicer, { address, height }, PINNED), 'HEIGHT_PRUNED');
    return actor && convertAnswer('stake', () => parseAmount(actor.staked_amount));
  }

  /** The part of its pay that a servicer's report card left it in a block, in ppm. Full if the node cannot tell. */
  async payFactor({ servicer, service }: { servicer: string; service: string }, height: bigint): Promise<bigint> {
    const card = (await orNull(this.#cards(servicer, height), 'HEIGHT_PRUNED'))?.find((one) => one.service === service);
    return BigInt(card?.pay_ppm ?? FULL_SCORE);
  }

  /** A servicer's report cards for the services that it is staked for. */
  async stakedCards(address: string, height: bigint): Promise<ReportCard[]> {
    const cards = await this.#cards(address, height);
    if (cards.length === 0) return [];
    const { chains } = await this.#api.call(getServicer, { address, height }, PINNED);
    return cards.filter(({ service }) => chains.includes(service));
  }

  #cards(servicer: string, height: bigint): Promise<ReportCard[]> {
    return readAllPages(this.#api, listReportCards, { servicer, height }, (page) => page.report_cards, PINNED);
  }

  /** The most uPOKT that a servicer can claim for an open session. Null if the chain has no such session. */
  async cap({ application, service, sessionHeight }: RelayLogId): Promise<bigint | null> {
    const lookup = fetchSession(this.#api, toHex(application), service, sessionHeight, OPEN_SESSION);
    const session = await orNull(lookup, ...NO_SESSION);
    if (session === null || session.servicers.length === 0) return null;
    const { staked_amount, chains } = session.application;
    return convertAnswer('session', () => claimCap(staked_amount, chains.length, session.servicers.length));
  }

  /** The time of a committed block in ISO 8601. Undefined if the node has pruned the block. */
  async blockTime(height: bigint): Promise<string | undefined> {
    const block = await this.block(height);
    return block && convertAnswer('block', () => z.iso.datetime().parse(new Date(block.timestamp_ms).toISOString()));
  }

  /** The difficulty target of a session, or null if every relay counts. @throws SESSION_UNKNOWN */
  async target({ application, service, sessionHeight }: RelayLogId, options?: CallOptions): Promise<Uint8Array | null> {
    // Height 0 would select the next session.
    return (await fetchSession(this.#api, toHex(application), service, sessionHeight, options)).target;
  }
}
