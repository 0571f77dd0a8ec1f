import * as z from 'zod';
import { orNull } from '../../../../runtime/errors.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import type { RelayLogId } from '../../chain/relays/log-name.ts';
import { FULL_SCORE } from '../../chain/state/report-cards.ts';
import type { NodeApi } from '../../node-api/node-api.ts';
import { fetchSession } from '../../node-api/session-api.ts';
import { Submitter } from '../../node-api/submitter.ts';

/** The node started from a later snapshot, or has pruned the height. */
const NO_HISTORY = ['BLOCK_NOT_FOUND', 'HEIGHT_PRUNED'];
const amountSchema = z
  .string()
  .regex(/^[0-9]{1,78}$/)
  .transform(BigInt);
const claimSchema = z.object({
  servicer: z.string(),
  application: z.string(),
  service: z.string(),
  session_height: z.int().transform(BigInt),
  root: z.string(),
  amount: amountSchema,
  proved: z.boolean(),
  settle_height: z.int().transform(BigInt),
});
/** An unsettled claim, as the node reports it. */
export type OpenClaim = z.infer<typeof claimSchema>;

const claimsSchema = z.object({ claims: z.array(claimSchema), total_pages: z.int() });
const stakeSchema = z.object({ staked_amount: amountSchema });
const cardsSchema = z.object({
  report_cards: z.array(z.object({ service: z.string(), pay_ppm: z.int().transform(BigInt) })),
});
/** The node's limits for one request. */
const PAGE = 1_000;
const MAX_SERVICERS = 1_000;

/** The miner's requests to its node. All methods throw the errors of NodeApi. */
export class ChainApi extends Submitter {
  readonly #api: NodeApi;

  constructor(api: NodeApi) {
    super(api);
    this.#api = api;
  }

  /**
   * The open claims of these servicers, in one request per page if the node supports it.
   * @param servicers hex addresses
   */
  async claims(servicers: readonly string[]): Promise<OpenClaim[]> {
    let all: OpenClaim[] = [];
    for (let at = 0; at < servicers.length; at += MAX_SERVICERS) {
      all = all.concat(await this.#claimsOf(servicers.slice(at, at + MAX_SERVICERS)));
    }
    return all;
  }

  /** The claims that were open at a past height. Empty if the node cannot tell. */
  async pastClaims(parties: { servicer: string; application: string }, height: bigint): Promise<OpenClaim[]> {
    const claims = this.#pages({ ...parties, height: Number(height) });
    return (await orNull(claims, 'INVALID_REQUEST', ...NO_HISTORY)) ?? [];
  }

  async #claimsOf(servicers: readonly string[]): Promise<OpenClaim[]> {
    // Older nodes reject `servicers`. The node can be upgraded at any time, so its answer is not remembered.
    const together = servicers.length > 1 ? await orNull(this.#pages({ servicers }), 'INVALID_REQUEST') : null;
    if (together !== null) return together;
    const each: OpenClaim[][] = [];
    for (const servicer of servicers) each.push(await this.#pages({ servicer }));
    return each.flat();
  }

  async #pages(filter: object): Promise<OpenClaim[]> {
    const all: OpenClaim[] = [];
    for (let page = 1; ; page++) {
      const answer = await this.#api.ask('/v1/query/claims', { ...filter, page, per_page: PAGE }, claimsSchema);
      all.push(...answer.claims);
      if (page >= answer.total_pages || answer.claims.length === 0) return all;
    }
  }

  /** A servicer's stake in uPOKT after the block of a height. Null if the node does not have that state. */
  async stakeAt(address: string, height: bigint): Promise<bigint | null> {
    const answer = this.#api.ask('/v1/query/servicer', { address, height: Number(height) }, stakeSchema);
    return (await orNull(answer, ...NO_HISTORY))?.staked_amount ?? null;
  }

  /** The part of its pay that a servicer's report card left it in a block, in parts per million. All of it if the node cannot tell. */
  async payFactor({ servicer, service }: { servicer: string; service: string }, height: bigint): Promise<bigint> {
    const answer = this.#api.ask(
      '/v1/query/report_cards',
      { servicer, height: Number(height), per_page: PAGE },
      cardsSchema,
    );
    const cards = (await orNull(answer, ...NO_HISTORY))?.report_cards;
    return cards?.find((card) => card.service === service)?.pay_ppm ?? FULL_SCORE;
  }

  /** The difficulty target of a session, or null if every relay counts. @throws SESSION_UNKNOWN */
  async target({ application, service, sessionHeight }: RelayLogId): Promise<Uint8Array | null> {
    // Height 0 would select the next session.
    return (await fetchSession(this.#api, toHex(application), service, sessionHeight || 1n)).target;
  }
}
