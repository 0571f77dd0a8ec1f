import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { sessionWindows } from '#chain/relays/windows.ts';
import { eventually } from '#test/support/eventually.ts';
import { fetchJson } from '#test/support/http.ts';
import { TestNetwork, type TestNetworkOptions } from '#test/support/networks/test-network.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { describeWork, listOpenWork, listWithheldClaims, type Work } from './open-work.ts';
import { Submissions } from './submissions.ts';

/** The length of a session in blocks. */
export const SESSION = 16;
/** A step makes up to three blocks, so it can skip neither the grace period nor half of a window. */
const OFFSETS = { grace: 4n, claimOpen: 4n, claimClose: 11n, proofOpen: 2n, proofClose: 11n };
/** The windows of a session, in blocks from its start. */
const WINDOWS = sessionWindows({ height: 0n, blocks: BigInt(SESSION) }, OFFSETS);
export const CLAIM_OPEN = Number(WINDOWS.claimOpen);
export const PROOF_OPEN = Number(WINDOWS.proofOpen);
export const LAST_SETTLEMENT = Number(WINDOWS.lastSettlement);
export const ALL_PROVED = { proof_request_probability_ppm: '1000000' };
const PARAMS = {
  blocks_per_session: String(SESSION),
  session_grace: String(OFFSETS.grace),
  claim_window_open_offset: String(OFFSETS.claimOpen),
  claim_window_close_offset: String(OFFSETS.claimClose),
  proof_window_open_offset: String(OFFSETS.proofOpen),
  proof_window_close_offset: String(OFFSETS.proofClose),
  // An unstaking actor stays until its last claim is settled.
  ...Object.fromEntries(
    ['app', 'servicer', 'fisherman', 'gateway'].map((actor) => [`${actor}_unstaking_blocks`, String(4 * SESSION)]),
  ),
  // Every relay is in a claim, whether its session has very many or only one.
  target_num_relays: '1000000000',
  message_claim_fee: '1',
  message_proof_fee: '1',
};
/** How often a role looks for a new block. */
const ROLE_POLL_MS = 250;
/** A wait that needs blocks fails after this many. */
const MAX_BLOCKS = 20 * SESSION;

/** A servicer, gateway or fisherman that the chain waits for. */
export interface Role {
  readonly home: string;
  /** Of a servicer or a gateway. */
  readonly url?: string;
  /** Nothing waits for a process that is down. */
  readonly process?: { readonly isRunning: boolean };
}

export function sessionOf(height: number): number {
  return height - (height % SESSION);
}

/** Drives a chain with relays. It leaves each window open until the miners and fishermen have used it. */
export class RelayChain {
  readonly network: TestNetwork;
  readonly submissions: Submissions;
  /** At first, those that run in the nodes. */
  readonly roles: Role[];
  /** Claims to wait for whose relays are in no home. */
  readonly expected: Work[] = [];

  private constructor(network: TestNetwork, api: NodeApi) {
    const { relays } = network.status;
    const placed = relays === undefined ? [] : [...relays.servicers, relays.gateway];
    const nodeByPort = new Map(placed.map(({ port, node }) => [port, node]));
    this.network = network;
    this.submissions = new Submissions(api);
    this.roles = [...nodeByPort].map(([port, node]) => ({
      home: network.node(node).home,
      url: `http://127.0.0.1:${port}`,
    }));
  }

  /** The network is in `localnet`, where the manual expects it. */
  static async start(fixture: Fixture, options: TestNetworkOptions, params = {}): Promise<RelayChain> {
    const genesis = { params: { ...PARAMS, ...params } };
    const network = await TestNetwork.start(join(fixture.directory, 'localnet'), { ...options, genesis });
    fixture.defer(() => network.stop());
    const api = new NodeApi({ url: network.node(1).rpc_url, address_file: '' });
    fixture.defer(() => api.close());
    return new RelayChain(network, api);
  }

  height(): Promise<number> {
    return this.network.height(1);
  }

  /**
   * Resolves when the roles have seen this height. The chain may be up to three blocks further.
   * @param beforeStep runs before each step of one to three blocks, when the roles have seen the last one
   */
  async advanceTo(goal: number, beforeStep?: () => unknown): Promise<void> {
    while ((await this.height()) < goal) {
      if (beforeStep !== undefined) await this.waitForRoles().then(beforeStep);
      await this.#step();
    }
    await this.waitForRoles();
  }

  /** Advances into the next session, in which new stakes and parameters count. Returns its first height. */
  async nextSession(): Promise<number> {
    const start = sessionOf(await this.height()) + SESSION;
    await this.advanceTo(start);
    return start;
  }

  /** Advances at a pace at which the roles can work between the blocks, until something holds. */
  async advanceUntil(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const limit = (await this.height()) + MAX_BLOCKS;
    while (!(await isDone())) {
      assert.ok((await this.#step()) < limit, `not within ${MAX_BLOCKS} blocks: ${what}`);
      await this.waitForRoles();
      await sleep(ROLE_POLL_MS);
    }
  }

  /** Advances to a height in a claim or proof window, and commits what is due. No relay may be in progress. */
  async commitSubmissions(height: number): Promise<void> {
    await this.advanceTo(height);
    await this.#step(true);
    await this.waitForRoles();
  }

  /** Advances until the roles have recorded the outcome of every claim and report. Their traffic must have ended. */
  async settle(): Promise<void> {
    const limit = (await this.height()) + MAX_BLOCKS;
    for (let works = [...this.expected, ...this.#openWork]; works.length > 0; works = this.#openWork) {
      const last = Math.max(...works.map(({ session_height }) => session_height));
      assert.ok(last < limit, 'relays keep arriving');
      await this.advanceTo(last + LAST_SETTLEMENT);
      await eventually(this.network, 'the settlement', () =>
        assert.deepEqual(this.#openWork.filter(({ session_height }) => session_height <= last).map(describeWork), []),
      );
    }
  }

  /** Resolves when the servicers and gateways have seen the current height. */
  async waitForRoles(): Promise<void> {
    const height = await this.height();
    for (const { url } of this.#running) {
      if (url === undefined) continue;
      // For a service that exists, this request would make a gateway fetch the session.
      const read = () => fetchJson<{ node: { height: number } }>(`${url}/v1/ready/none`);
      await this.network.until(`${url} sees height ${height}`, async () => (await read()).node.height >= height);
    }
  }

  /** Changes a parameter as its owner. */
  async changeParameter(name: string, value: string): Promise<void> {
    await this.submit('governance', 'change-parameter', this.network.status.governance!.owner, name, value);
  }

  /** Runs a command that sends a transaction, which advances the chain like a step. */
  async submit(...command: string[]): Promise<void> {
    await this.#waitForSubmissions(false);
    await this.network.json(...command, '--wait');
  }

  get #running(): Role[] {
    return this.roles.filter(({ process }) => process?.isRunning ?? true);
  }

  get #openWork(): Work[] {
    return [...new Set(this.#running.map(({ home }) => home))].flatMap(listOpenWork);
  }

  async #step(isEager = false): Promise<number> {
    await this.#waitForSubmissions(isEager);
    return this.network.advance();
  }

  async #waitForSubmissions(isEager: boolean): Promise<void> {
    await eventually(this.network, 'the claims, reports and proofs that are due', async () => {
      const withheld = new Set(this.#running.flatMap(({ home }) => listWithheldClaims(home)));
      const works = [...this.expected, ...this.#openWork].filter((work) => !withheld.has(describeWork(work)));
      if (works.length > 0) assert.deepEqual(await this.submissions.findMissing(works, isEager), []);
    });
  }
}
