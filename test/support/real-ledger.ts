import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { databaseConfigSchema } from '#actors/pocket/persistence/config.ts';
import { prune } from '#actors/pocket/persistence/io/pruning/prune.ts';
import { checkChain } from '#actors/pocket/persistence/io/repair/check-chain.ts';
import { rollBack } from '#actors/pocket/persistence/io/repair/rollback.ts';
import type { Tip } from '#actors/pocket/persistence/protocol.ts';
import { withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { silent, startActor, type TestActor } from '#actors/pocket/persistence/testing/harness.ts';
import { type UtilityStart, utilityConfigSchema } from '#actors/pocket/utility/config.ts';
import utility from '#actors/pocket/utility/index.ts';
import type { DryRunReply, Refusal, UtilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { firstBeaconHeight } from '#chain/activation/activation.ts';
import { proveBeacon } from '#chain/blocks/beacon.ts';
import { splitBlock, splitBody } from '#chain/blocks/body.ts';
import { encodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import type { Behaviour, Envelope, Peer } from '#runtime/actor/actor.ts';
import { systemClock } from '#runtime/clock.ts';
import { testContext } from '#runtime/testing/context.ts';
import { until } from './command.ts';

const KEYS = Array.from({ length: 16 }, (_, n) => testKey(n));

const SUBMISSION_TRANSACTIONS = 1_000;

type StartOptions = NonNullable<Parameters<typeof startActor>[1]> & { genesis: string };

/** The real utility and persistence actors on a real database, without threads or a network. */
export class RealLedger {
  readonly persistence: TestActor;
  readonly #utility: Behaviour<UtilityProtocol>;
  readonly #start: UtilityStart;

  private constructor(persistence: TestActor, behaviour: Behaviour<UtilityProtocol>, start: UtilityStart) {
    this.#start = start;
    this.persistence = persistence;
    this.#utility = behaviour;
  }

  static async start(url: string, options: StartOptions): Promise<RealLedger> {
    const { genesis, relaysFrom = null, upgradeV2, skipUpgrades } = options;
    const persistence = await startActor(url, options);
    const asks = persistence.packed as unknown as Record<string, (body: unknown) => Promise<unknown>>;
    const peer = { tell: () => true, ask: (name: string, body: unknown) => asks[name]!(body), ready: true };
    const config: UtilityStart = {
      journalFile: join(mkdtempSync(join(tmpdir(), 'potoroo-journal-')), 'journal'),
      utility: utilityConfigSchema.parse({ verify_threads: 0, max_proposed_transactions: 10_000 }),
      genesis: parseGenesis(genesis),
      relaysFrom,
      upgradeV2,
      skipUpgrades,
    };
    const behaviour = await utility.start({
      ...testContext('utility', config),
      peer: () => peer as unknown as Peer<never>,
    });
    await behaviour.ready?.();
    return new RealLedger(persistence, behaviour, config);
  }

  async stop(): Promise<void> {
    await this.#utility.stop();
    await this.persistence.stop();
    rmSync(dirname(this.#start.journalFile), { recursive: true, force: true });
  }

  /** Submits transactions, which must all be accepted. */
  async submit(all: readonly Uint8Array[]): Promise<void> {
    for (let first = 0; first < all.length; first += SUBMISSION_TRANSACTIONS) {
      assert.deepEqual(await this.trySubmit(all.slice(first, first + SUBMISSION_TRANSACTIONS)), []);
    }
  }

  async trySubmit(all: readonly Uint8Array[]): Promise<Refusal[]> {
    return (await this.#utility.ask.submit({ transactions: joinByteList(all) }, envelope())).refusals;
  }

  /** Submits, proposes on the tip, commits, and returns the block. The validators in `absent` do not sign it. */
  async advance(
    transactions: Uint8Array[] = [],
    absent: readonly { address: Uint8Array }[] = [],
    timestamp_ms?: bigint,
    lateVotes?: Uint8Array,
  ): Promise<Uint8Array> {
    await this.submit(transactions);
    const tip = await this.persistence.ask.tip({});
    const { block, blockHash } = await this.#utility.ask.propose(
      {
        parent: tip.blockHash,
        height: tip.height + 1n,
        timestamp_ms: timestamp_ms ?? tip.timestamp_ms + 500n,
        proposer: tip.validators[0]!.address,
        quorumCertificate: tip.commitQc ?? new Uint8Array(),
        lateVotes,
        ...beaconAfter(tip, this.#start),
      },
      envelope(),
    );
    // The block may also have transactions from the journal.
    assert.ok(splitBody(splitBlock(block).body).starts.length >= transactions.length);
    const present = tip.validators.filter(({ address }) => !absent.some((one) => equalBytes(one.address, address)));
    const signatures = present.map(({ address }) => ({ address, signature: new Uint8Array(64).fill(1) }));
    const commitQc = encodeQc({ height: tip.height + 1n, round: 0, step: STEP_COMMIT, blockHash, signatures });
    await this.persistence.ask.commit({ blockHash, commitQc });
    await this.#utility.rebound?.('persistence');
    return block;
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
    const { height, validators } = await this.persistence.ask.tip({});
    const signatures = validators.map(({ address }) => ({ address, signature: new Uint8Array(64).fill(1) }));
    const commitQc = encodeQc({ height: height + 1n, round: 0, step: STEP_COMMIT, blockHash, signatures });
    await this.persistence.ask.commit({ blockHash, commitQc });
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

function envelope(): Envelope {
  return { from: 'test', trace: '', deadlineMs: systemClock.monotonicMs() + 10_000 };
}

/** From protocol version 2 on, the proposer must be one of the first test keys. */
export function beaconAfter(tip: Tip, { genesis, upgradeV2 }: Pick<UtilityStart, 'genesis' | 'upgradeV2'>) {
  const [from, height] = [firstBeaconHeight(genesis.params, upgradeV2), tip.height + 1n];
  if (from === null || height < from) return {};
  const { seed } = KEYS.find(({ address }) => equalBytes(address, tip.validators[0]!.address))!;
  const previous = tip.beacon ?? tip.blockHash;
  return { beacon: { previous, proof: proveBeacon(seed, { networkId: genesis.networkId, height, previous }) } };
}
