import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type UtilityStart, utilityConfigSchema } from '#actors/pocket/utility/config.ts';
import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import utility from '#actors/pocket/utility/index.ts';
import { type DryRunReply, submitResults, type UtilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { splitBlock, splitBody } from '#chain/blocks/body.ts';
import { encodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { VRF_PROOF_BYTES } from '#chain/consensus/ecvrf.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { signedPart, transactionHash } from '#chain/transactions/transaction.ts';
import type { Behaviour, Envelope } from '#runtime/actor/actor.ts';
import { sleep } from '#runtime/clock.ts';
import { testContext } from '#runtime/testing/context.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { toArrays } from '#wasm/slices.ts';
import { PROPOSAL_LIMIT } from '../oracle/load.ts';
import { expect } from '../oracle/violation.ts';
import type { Chain, Draft, Executed } from '../world/chain.ts';
import { errorCodeOf } from '../world/observe.ts';
import { BLANK } from '../world/transactions.ts';
import { committedEvent, type Store, storeOf, tipOf } from './chain-store.ts';

/** As with the defaults, the mempool holds five blocks. */
const LIMITS = {
  max_proposed_transactions: PROPOSAL_LIMIT,
  max_transactions: 5 * PROPOSAL_LIMIT,
  max_per_sender: 100,
};
/** The transactions in one submission, and in the page of pending ones, which the limits keep from filling up. */
const REQUEST_TRANSACTIONS = 1_000;
const DEADLINE_MS = 10_000;
const ENVELOPE: Envelope = { from: 'simulator', trace: '', deadlineMs: Infinity };

/** The places at which a broken rule can change what a node is told, or what it answers. */
export interface NodeTampering {
  readonly limits?: Partial<typeof LIMITS>;
  store?(real: Store): Partial<Store>;
  forecast?(reply: DryRunReply): DryRunReply;
}

/** The real utility actor on a simulated chain, in virtual time. Transactions are named by their hex hashes. */
export class UtilityNode {
  readonly #chain: Chain;
  readonly #tampering: NodeTampering;
  readonly #clock = new VirtualClock();
  readonly #directory = mkdtempSync(join(tmpdir(), 'potoroo-ledger-'));
  readonly #failures: unknown[] = [];
  #actor: Behaviour<UtilityProtocol, UtilityStart> | undefined;
  /** Counts the turns of the event loop. */
  #turn = 0;

  constructor(chain: Chain, tampering: NodeTampering) {
    this.#chain = chain;
    this.#tampering = tampering;
  }

  /** If the actor is running, it restarts, and keeps only its journal. */
  async start(): Promise<void> {
    await this.#settle(this.#actor?.stop());
    const clock = this.#clock;
    const real = storeOf(this.#chain);
    const store = { ...real, ...this.#tampering.store?.(real) };
    // Persistence answers in a later turn. Gossip goes nowhere.
    const peer = {
      ready: true,
      tell: () => true,
      ask: (type: keyof Store, body: never) => sleep(clock, 0).then<unknown>(() => store[type](body, ENVELOPE)),
    };
    const config: UtilityStart = {
      genesis: this.#chain.genesis,
      relaysFrom: null,
      utility: utilityConfigSchema.parse({ ...LIMITS, ...this.#tampering.limits }),
      journalFile: join(this.#directory, 'journal'),
      journalFlush: async () => undefined,
    };
    const fail = (error: unknown): void => void this.#failures.push(error);
    this.#actor = await utility.start({ ...testContext('utility', config), clock, peer: () => peer as never, fail });
    await this.#settle(this.#actor.ready?.());
  }

  async stop(): Promise<void> {
    await this.#actor?.stop();
    rmSync(this.#directory, { recursive: true });
  }

  async forecast({ bytes }: PreparedTransaction): Promise<DryRunReply> {
    const reply = await this.#settle(this.#actor!.ask.dryRun({ signBytes: signedPart(bytes) }, ENVELOPE));
    return this.#tampering.forecast?.(reply) ?? reply;
  }

  /** Sends all requests at once. @returns each error code or null, and the most answers in one turn of the event loop */
  async submit(all: readonly PreparedTransaction[]): Promise<{ refusals: (string | null)[]; longestTurn: number }> {
    const answered = new Map<number, number>();
    const requests = Array.from({ length: Math.ceil(all.length / REQUEST_TRANSACTIONS) }, async (_, index) => {
      const part = all.slice(index * REQUEST_TRANSACTIONS, (index + 1) * REQUEST_TRANSACTIONS);
      const transactions = joinByteList(part.map(({ bytes }) => bytes));
      const reply = await this.#actor!.ask.submit({ transactions }, ENVELOPE);
      answered.set(this.#turn, (answered.get(this.#turn) ?? 0) + part.length);
      return submitResults(reply).map(({ code, message }) => errorCodeOf(code, message));
    });
    const refusals = (await this.#settle(Promise.all(requests))).flat();
    return { refusals, longestTurn: Math.max(0, ...answered.values()) };
  }

  async propose({ proposer, signers }: Omit<Draft, 'transactions'>): Promise<string[]> {
    const chain = this.#chain;
    const { height, blockHash } = tipOf(chain);
    const signatures = [...signers].map((hex) => ({ address: fromHex(hex), signature: BLANK }));
    const terms = {
      parent: blockHash,
      height: chain.height,
      timestamp_ms: chain.timeAt(chain.height),
      proposer: fromHex(proposer),
      quorumCertificate:
        height === 0n ? new Uint8Array() : encodeQc({ height, round: 0, step: STEP_COMMIT, blockHash, signatures }),
      beacon: { proof: new Uint8Array(VRF_PROOF_BYTES), previous: chain.beacon },
    };
    const { block } = await this.#settle(this.#actor!.ask.propose(terms, ENVELOPE));
    return toArrays(splitBody(splitBlock(block).body)).map((bytes) => toHex(transactionHash(bytes)));
  }

  /** Reports the chain's latest block, and lets a block interval pass. @returns what is pending then */
  async follow(block: Executed): Promise<string[]> {
    const { on, ask } = this.#actor!;
    await this.#settle(on!.persistence!.committed!(committedEvent(this.#chain, block) as never, ENVELOPE));
    await this.#settle(sleep(this.#clock, this.#chain.genesis.blockInterval_ms));
    const { transactions } = await ask.pending({ page: 1, perPage: REQUEST_TRANSACTIONS }, ENVELOPE);
    return transactions.map(({ hash }) => hash);
  }

  /** Runs one timer in each turn of the event loop, until the work is done and nothing else is due. */
  async #settle<T>(work: T | Promise<T>): Promise<T> {
    const clock = this.#clock;
    const deadlineMs = clock.monotonicMs() + DEADLINE_MS;
    let isDone = false;
    void Promise.allSettled([work]).then(() => {
      isDone = true;
    });
    for (; ; this.#turn++) {
      await setImmediate();
      if (this.#failures.length > 0) throw this.#failures[0];
      if (isDone && clock.next() !== clock.monotonicMs()) return work;
      const isInTime = clock.step() && clock.monotonicMs() <= deadlineMs;
      expect(isInTime, 'stall', () => `the node did not answer within ${DEADLINE_MS} ms`);
    }
  }
}
