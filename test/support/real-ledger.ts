import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { databaseConfigSchema } from '#actors/pocket/persistence/config.ts';
import { prune } from '#actors/pocket/persistence/io/pruning/prune.ts';
import { checkChain } from '#actors/pocket/persistence/io/repair/check-chain.ts';
import { rollBack } from '#actors/pocket/persistence/io/repair/rollback.ts';
import type { PersistenceProtocol, Tip } from '#actors/pocket/persistence/protocol.ts';
import { withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { silent, startActor, type TestActor } from '#actors/pocket/persistence/testing/harness.ts';
import { type UtilityStart, utilityConfigSchema } from '#actors/pocket/utility/config.ts';
import utility from '#actors/pocket/utility/index.ts';
import {
  type DeliveryStatus,
  type DryRunReply,
  type SubmitResult,
  submitResults,
  type UtilityProtocol,
} from '#actors/pocket/utility/protocol.ts';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { firstBeaconHeight } from '#chain/activation/activation.ts';
import { proveBeacon } from '#chain/blocks/beacon.ts';
import { decodeBlock } from '#chain/blocks/block.ts';
import { splitBlock, splitBody } from '#chain/blocks/body.ts';
import { encodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import type { Behaviour, Envelope, Peer } from '#runtime/actor/actor.ts';
import { systemClock } from '#runtime/clock.ts';
import { type Frame, FrameCodec } from '#runtime/messaging/wire.ts';
import { testContext } from '#runtime/testing/context.ts';
import { until } from './command.ts';

const KEYS = Array.from({ length: 16 }, (_, n) => testKey(n));

const SUBMISSION_TRANSACTIONS = 1_000;
const TIMEOUT_MS = 30_000;

const codec = new FrameCodec();

type StartOptions = NonNullable<Parameters<typeof startActor>[1]> & {
  genesis: string;
  /** The `utility` section of the configuration. */
  utility?: object | undefined;
  /** Without it, a later ledger on the same database starts with an empty mempool. */
  journalFile?: string;
};

/**
 * The real utility and persistence actors on a real database, without threads or a network. Their messages to each
 * other pass through the real codec.
 */
export class RealLedger {
  /** False drops `committed` events, as if they were still on their way. */
  deliversEvents = true;
  /** The validators that the next certificates lack. */
  absent: readonly { readonly address: Uint8Array }[] = [];
  /** The types of the one-way messages that utility has sent, such as `gossip`. */
  readonly told: string[] = [];
  readonly persistence: TestActor;
  /** Utility's handle of persistence. */
  readonly peer: Peer<PersistenceProtocol>;
  readonly #directory = mkdtempSync(join(tmpdir(), 'potoroo-journal-'));
  readonly #start: UtilityStart;
  #utility!: Behaviour<UtilityProtocol>;

  private constructor(persistence: TestActor, options: StartOptions) {
    this.persistence = persistence;
    const asks = persistence.packed as unknown as Record<string, (body: unknown) => Promise<unknown>>;
    this.peer = {
      ready: true,
      tell: (type: string) => this.told.push(type) > 0,
      ask: async (type: string, body: unknown) => overWire(await asks[type]!(overWire(body))),
    } as unknown as Peer<PersistenceProtocol>;
    this.#start = {
      journalFile: options.journalFile ?? join(this.#directory, 'journal'),
      utility: utilityConfigSchema.parse({ verify_threads: 0, ...options.utility }),
      genesis: parseGenesis(options.genesis),
      relaysFrom: options.relaysFrom ?? null,
      upgradeV2: options.upgradeV2,
      skipUpgrades: options.skipUpgrades,
    };
  }

  static async start(url: string, options: StartOptions): Promise<RealLedger> {
    let deliver: ((event: object) => void) | undefined;
    const onCommitted = (event: object): void => {
      options.onCommitted?.(event);
      deliver?.(event);
    };
    const ledger = new RealLedger(await startActor(url, { timeoutMs: TIMEOUT_MS, ...options, onCommitted }), options);
    const peer = () => ledger.peer as unknown as Peer<never>;
    ledger.#utility = await utility.start({ ...testContext('utility', ledger.#start), peer });
    deliver = (event) => {
      if (ledger.deliversEvents)
        void ledger.#utility.on?.persistence?.committed?.(overWire(event) as never, envelope());
    };
    await ledger.#utility.ready?.();
    return ledger;
  }

  async stop(): Promise<void> {
    await this.#utility.stop();
    await this.persistence.stop();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Submits transactions, which must all be accepted. */
  async submit(all: readonly Uint8Array[]): Promise<void> {
    for (let first = 0; first < all.length; first += SUBMISSION_TRANSACTIONS) {
      const results = await this.trySubmit(...all.slice(first, first + SUBMISSION_TRANSACTIONS));
      assert.deepEqual(
        results.filter(({ code }) => code !== 0),
        [],
      );
    }
  }

  async trySubmit(...all: readonly Uint8Array[]): Promise<SubmitResult[]> {
    return submitResults(await this.#utility.ask.submit({ transactions: joinByteList(all) }, envelope()));
  }

  /** Submits, proposes on the tip, commits, and returns the block. The validators in `absent` do not sign it. */
  async advance(
    transactions: Uint8Array[] = [],
    absent = this.absent,
    timestamp_ms?: bigint,
    lateVotes?: Uint8Array,
  ): Promise<Uint8Array> {
    await this.submit(transactions);
    const tip = await this.persistence.ask.tip({});
    const { block, blockHash } = await this.#build(tip, timestamp_ms ?? tip.timestamp_ms + 500n, lateVotes);
    // The block may also have transactions from the journal.
    assert.ok(splitBody(splitBlock(block).body).starts.length >= transactions.length);
    await this.peer.ask('commit', commitAfter(tip, blockHash, absent));
    await this.#utility.rebound?.('persistence');
    return block;
  }

  /** Builds the next block, and has this node and the others commit it. Returns its transactions. */
  async decide(...others: RealLedger[]): Promise<Uint8Array[]> {
    const { block, commit } = await this.propose(...others);
    for (const node of [this, ...others]) await node.peer.ask('commit', commit);
    return decodeBlock(block).transactions;
  }

  /** Builds the next block, and has the others execute it. `commit` is the request that decides it. */
  async propose(...others: RealLedger[]) {
    const tip = await this.persistence.ask.tip({});
    const { block, blockHash } = await this.#build(tip, tip.timestamp_ms + 1n);
    for (const other of others) await other.execute(block);
    return { block, commit: commitAfter(tip, blockHash, this.absent) };
  }

  async #build(tip: Tip, timestamp_ms: bigint, lateVotes?: Uint8Array) {
    return this.#utility.ask.propose(
      {
        parent: tip.blockHash,
        height: tip.height + 1n,
        timestamp_ms,
        proposer: tip.validators[0]!.address,
        quorumCertificate: tip.commitQc ?? new Uint8Array(),
        lateVotes,
        ...beaconAfter(tip, this.#start),
      },
      envelope(),
    );
  }

  /** Delivers an event of the p2p actor. */
  async receive(type: string, body: object): Promise<void> {
    await this.#utility.on?.p2p?.[type]?.(body as never, envelope());
  }

  /** The number of transactions in the mempool. */
  async pending(): Promise<number> {
    return (await this.#utility.ask.load({}, envelope())).transactions;
  }

  async delivery(): Promise<DeliveryStatus> {
    return this.#utility.ask.delivery({}, envelope());
  }

  dryRun(signBytes: Uint8Array): Promise<DryRunReply> {
    return Promise.resolve(this.#utility.ask.dryRun({ signBytes }, envelope()));
  }

  execute(block: Uint8Array): Promise<{ blockHash: Uint8Array }> {
    return Promise.resolve(this.#utility.ask.execute({ block }, envelope()));
  }

  /** @returns how many of these decided blocks were staged */
  async executeRun(blocks: Uint8Array[]): Promise<number> {
    return (await this.#utility.ask.executeRun({ blocks }, envelope())).executed;
  }

  /** Executes and commits a block that another node has built. */
  async follow(block: Uint8Array): Promise<void> {
    const { blockHash } = await this.execute(block);
    await this.peer.ask('commit', commitAfter(await this.persistence.ask.tip({}), blockHash, []));
  }

  /** Replaces this node's chain with another node's snapshot, once that is written. */
  async restoreFrom({ persistence: { ask } }: RealLedger, height: bigint): Promise<void> {
    await until(`a snapshot of height ${height}`, async () => (await ask.snapshots({})).heights.includes(height));
    const own = this.persistence.ask;
    const { missing } = await own.restoreBegin({ manifest: (await ask.manifest({ height })).manifest! });
    for (const index of missing) await own.restoreChunk({ index, chunk: (await ask.chunk({ height, index })).chunk! });
    await own.restoreEnd({});
    await this.#utility.rebound?.('persistence');
  }

  async voters(): Promise<string[]> {
    return (await this.persistence.ask.tip({})).validators.map(({ address }) => toHex(address));
  }

  async balances(...keys: { address: Uint8Array }[]): Promise<(bigint | undefined)[]> {
    const addresses = keys.map(({ address }) => address);
    const read = await this.persistence.ask.read({
      at: null,
      accounts: addresses,
      pools: [POOL_VALIDATOR_STAKE],
      replayKeys: new Uint8Array(),
    });
    const of = (address: Uint8Array) => read.accounts.find((row) => equalBytes(row.address, address))?.amount;
    return [...addresses.map(of), read.pools[0]?.amount];
  }
}

/** Runs `db check` on a stopped chain, which must be sound, and rolls blocks back. */
export async function checkAndRollBack(url: string, schema: string, genesis: string, blocks: bigint): Promise<void> {
  await withDatabase(url, schema, async (database) => {
    const { faults } = await database.transaction(Number.POSITIVE_INFINITY, (tx) => checkChain(tx, () => undefined));
    assert.deepEqual(faults, []);
    await rollBack(database, { blocks, genesis: parseGenesis(genesis) });
  });
}

/** Prunes the chain of a stopped node as far as it can be, and returns its first block. */
export async function pruneAll(url: string, schema: string, genesis: string): Promise<bigint> {
  const settings = databaseConfigSchema.parse({ url, schema, snapshot_interval_blocks: 0 });
  const snapshots = join(tmpdir(), 'potoroo-none');
  const { blocksFrom } = await prune(
    { settings, genesis: parseGenesis(genesis), snapshots, isEmbedded: false },
    {
      mode: 'once',
      keep: 1n,
      isRunning: false,
      clock: systemClock,
      log: silent,
      signal: new AbortController().signal,
      onProgress: () => undefined,
    },
  );
  return blocksFrom;
}

function commitAfter({ height, validators }: Tip, blockHash: Uint8Array, absent: RealLedger['absent']) {
  const present = validators.filter(({ address }) => !absent.some((one) => equalBytes(one.address, address)));
  const signatures = present.map(({ address }) => ({ address, signature: new Uint8Array(64).fill(1) }));
  return { blockHash, commitQc: encodeQc({ height: height + 1n, round: 0, step: STEP_COMMIT, blockHash, signatures }) };
}

function overWire<T>(body: T): T {
  return codec.decode(codec.encode({ envelopes: [{ body }] } as Frame)).envelopes[0]!.body as T;
}

function envelope(): Envelope {
  return { from: 'test', trace: '', deadlineMs: systemClock.monotonicMs() + TIMEOUT_MS };
}

/** From protocol version 2 on, the proposer must be one of the first test keys. */
function beaconAfter(tip: Tip, { genesis, upgradeV2 }: Pick<UtilityStart, 'genesis' | 'upgradeV2'>) {
  const [from, height] = [firstBeaconHeight(genesis.params, upgradeV2), tip.height + 1n];
  if (from === null || height < from) return {};
  const { seed } = KEYS.find(({ address }) => equalBytes(address, tip.validators[0]!.address))!;
  const previous = tip.beacon ?? tip.blockHash;
  return { beacon: { previous, proof: proveBeacon(seed, { networkId: genesis.networkId, height, previous }) } };
}
