import { fetchSession } from '#actors/pocket/relay/chain/session-api.ts';
import { sendOf, stakedEntry, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf, type Served, serve } from '#actors/pocket/utility/testing/relays.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { type SessionWindows, sessionWindows } from '#chain/relays/windows.ts';
import type { LoadAccount } from '#local-network/load/accounts.ts';
import type { SignedTransaction } from '#local-network/load/transactions.ts';
import { blockHashes } from '#sdk/node/block-hashes.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { submit } from '../cluster/submit.ts';
import { VALID_BLOCKS } from '../cluster/workload.ts';
import { sign } from './source.ts';

export const SESSION_BLOCKS = 10n;
/** The longest claim window that fits. The proof window of a session opens with the claim window of the next. */
const OFFSETS = { grace: 1n, claimOpen: 1n, claimClose: 8n, proofOpen: 2n, proofClose: 8n };
const SERVICE = '0001';
const APPLICATIONS = Array.from({ length: 10 }, (_, at) => testKey(1 + at));
/** As many as a session has seats, so each serves every application. */
const SERVICERS = Array.from({ length: 24 }, (_, at) => testKey(101 + at));
/** The compute units of the relays in one claim. */
const RELAYS = Array<bigint>(8).fill(1n);
const STAKE_UPOKT = 1_500_000_000_000n;
const FEE_FUNDS_UPOKT = 100_000_000_000n;

/** Genesis entries, with which every claim needs a proof. */
export const RELAY_ENTRIES = {
  applications: APPLICATIONS.map((key) => stakedEntry(key, STAKE_UPOKT)),
  servicers: SERVICERS.map((key) => stakedEntry(key, STAKE_UPOKT)),
  // Omitted pools hold what is staked.
  pools: [],
  params: {
    blocks_per_session: `${SESSION_BLOCKS}`,
    session_grace: `${OFFSETS.grace}`,
    claim_window_open_offset: `${OFFSETS.claimOpen}`,
    claim_window_close_offset: `${OFFSETS.claimClose}`,
    proof_window_open_offset: `${OFFSETS.proofOpen}`,
    proof_window_close_offset: `${OFFSETS.proofClose}`,
    proof_request_probability_ppm: '1000000',
  },
};

interface Work {
  readonly servicer: TestKey;
  readonly served: Served;
}

interface ServedSession {
  readonly work: readonly Work[];
  readonly windows: SessionWindows;
  readonly claims: readonly SignedTransaction[];
}

/** Servicers that sign relays in this process, and claim and prove them on the chain. */
export class Servicers {
  /** The number of their transactions that validators have accepted. */
  accepted = 0;
  #served: ServedSession | undefined;
  #claimed: ServedSession | undefined;

  fund(client: NodeClient, holder: LoadAccount): Promise<void> {
    const transfers = SERVICERS.map(({ address }) => sendOf(holder, address, FEE_FUNDS_UPOKT));
    return this.#submit(
      client,
      transfers.map((transfer) => sign(transfer, holder.seed, VALID_BLOCKS)),
    );
  }

  /**
   * Claims the session that has just ended, proves the one before it, and serves the new one.
   * @param height the first of the new session. The client's node must have that block
   */
  async enterSession(client: NodeClient, height: bigint): Promise<void> {
    await this.#submit(client, this.#served?.claims ?? []);
    await this.#prove(client);
    this.#claimed = this.#served;
    const work = (await Promise.all(APPLICATIONS.map((one) => serveSession(client, one, height)))).flat();
    const windows = sessionWindows({ height, blocks: SESSION_BLOCKS }, OFFSETS);
    const claims = work.map(({ served, servicer }) =>
      sign(claimOf(served, servicer), servicer.seed, windows.claimClose),
    );
    this.#served = { work, windows, claims };
  }

  async #prove(client: NodeClient): Promise<void> {
    if (this.#claimed === undefined) return;
    const { work, windows } = this.#claimed;
    const drawHeight = Number(windows.proofOpen) - 1;
    const [block] = await blockHashes(client, drawHeight, drawHeight);
    const beacon = fromHex(block!.beacon!);
    const proofs = work.map(({ served, servicer }) =>
      sign(served.prove(beacon, servicer), servicer.seed, windows.proofClose),
    );
    await this.#submit(client, proofs);
  }

  async #submit(client: NodeClient, transactions: readonly SignedTransaction[]): Promise<void> {
    await submit(client, transactions);
    this.accepted += transactions.length;
  }
}

async function serveSession(client: NodeClient, application: TestKey, sessionHeight: bigint): Promise<Work[]> {
  // The API takes height 0 to mean the current session.
  const { session_id: sessionId, target } = await fetchSession(client, application.hex, SERVICE, sessionHeight || 1n);
  const session = { application: application.address, service: SERVICE, sessionHeight, sessionId, target };
  return SERVICERS.map((servicer) => ({
    servicer,
    served: serve(session, { servicer, gateway: application }, RELAYS),
  }));
}
