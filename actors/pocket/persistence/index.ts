import type { Logger } from 'pino';
import { type Context, defineActor, type Envelope } from '../../../runtime/actor.ts';
import { CodedError } from '../../../runtime/errors.ts';
import type { ReplyOf, RequestOf } from '../../../runtime/protocol.ts';
import { traceOf } from '../../../runtime/tracing/span.ts';
import { serverOf } from '../../../sql/server.ts';
import { blockHash, decodeHeader, encodeBlock, encodeHeader } from '../chain/blocks/block.ts';
import { addressHex } from '../chain/encoding/address.ts';
import { type HashList, joinHashes } from '../chain/encoding/hash-list.ts';
import { equalBytes, toHex } from '../chain/encoding/hex.ts';
import { type RelayRules, relayRulesOf } from '../chain/relays/relay-rules.ts';
import { amountsByAddress } from '../chain/state/account.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_SERVICER } from '../chain/state/actor.ts';
import { transactionTrace } from '../chain/transactions/trace.ts';
import type { PersistenceStart } from './config.ts';
import { BalanceCache } from './core/balance-cache.ts';
import type { ChainState } from './core/chain-state.ts';
import { actorTree } from './core/entries.ts';
import type { ProofLimits } from './core/recent-states.ts';
import type { StagedBlock } from './core/staging.ts';
import { TREE_NAMES } from './core/tries.ts';
import { type ValidatorRules, validatorRules } from './core/validators.ts';
import { Database } from './io/database.ts';
import { DatabaseMonitor, tipOf } from './io/database-monitor.ts';
import { Journal } from './io/journal.ts';
import { migrate } from './io/migrate.ts';
import { chainOf, openChain } from './io/open-chain.ts';
import { deleteProposals, insertProposal } from './io/proposals.ts';
import {
  readBalances,
  readBlock,
  readBlocks,
  readExtent,
  readHashAt,
  readHeaders,
  readSetChanges,
} from './io/read-chain.ts';
import { Snapshots } from './io/snapshots/snapshots.ts';
import { type DecidedBlock, writeBlocks } from './io/write-block.ts';
import { type PersistenceMetrics, persistenceMetrics } from './metrics.ts';
import {
  type AccountRow,
  type ChangeSet,
  type ProofParts,
  type ProofRequest,
  persistenceProtocol,
  type ReceiptRow,
  type Session,
  type SessionRequest,
  type Tip,
} from './protocol.ts';
import { prove } from './proving.ts';

/** A server that comes up with the node, or replays its log after a crash, is waited for. */
const CONNECT_TIMEOUT_MS = 20_000;
/** Asks of the consensus lane that interleave: blocks are read and executed while others are written. */
const PARALLEL_CONSENSUS = 8;
/** Journal asks that wait for one write together. */
const PARALLEL_BULK = 256;
/** Sync reads that interleave. */
const PARALLEL_SYNC = 4;

/** A Database has two clients at least; the reading one never connects. */
const SNAPSHOT_CONNECTIONS = 2;

/** The staked actors that `relays` counts. */
const STAKED_BESIDE = [ACTOR_APP, ACTOR_SERVICER, ACTOR_FISHERMAN];

type Asks = (typeof persistenceProtocol)['ask'];
type ReadAnswer = ReplyOf<Asks['read']>;
type Ctx = Context<typeof persistenceProtocol, PersistenceStart>;

interface StageRequest {
  header: Uint8Array;
  transactions: Uint8Array[];
  changes: ChangeSet;
  receipts: ReceiptRow[];
  isDecided?: boolean;
}
interface ReadRequest {
  at: Uint8Array | null;
  accounts: Uint8Array[];
  pools: Uint8Array[];
  replayKeys: HashList;
}

/**
 * Turns asks into work on the chain state and the database. Commits come one after the other; memory follows the database,
 * never the other way round.
 */
class Persistence {
  readonly #context: Ctx;
  readonly #log: Logger;
  readonly #database: Database;
  readonly #journal: Journal;
  readonly #snapshots: Snapshots;
  readonly #rules: ValidatorRules;
  readonly #relays: RelayRules | null;
  /** Another one after a snapshot was restored. */
  #chain: ChainState;
  readonly #metrics: PersistenceMetrics;
  readonly monitor: DatabaseMonitor;
  #cache = emptyCaches();
  #restoring = false;
  /** Settles with the latest commit. */
  #committing: Promise<unknown> = Promise.resolve();

  constructor(
    context: Ctx,
    parts: {
      database: Database;
      journal: Journal;
      snapshots: Snapshots;
      rules: ValidatorRules;
      relays: RelayRules | null;
      chain: ChainState;
      metrics: PersistenceMetrics;
    },
  ) {
    this.#context = context;
    this.#log = context.log;
    this.#database = parts.database;
    this.#journal = parts.journal;
    this.#snapshots = parts.snapshots;
    this.#rules = parts.rules;
    this.#relays = parts.relays;
    this.#chain = parts.chain;
    this.#metrics = parts.metrics;
    this.monitor = new DatabaseMonitor({
      ...parts,
      clock: context.clock,
      log: context.log,
      chain: () => (this.#restoring ? null : this.#chain),
      reload: (reason) => context.fail(reason),
    });
    this.#measure();
  }

  health() {
    return { fault: this.monitor.fault || this.#database.fault };
  }

  tip(): Tip {
    const { header, hash, commitQc, voters, validators } = this.#chain.tip;
    return {
      height: header.height,
      blockHash: hash,
      stateHash: header.stateHash,
      timestamp_ms: header.timestamp_ms,
      commitQc,
      voters: [...voters.list],
      validators: [...validators.active.list],
    };
  }

  validators({ at }: { at: Uint8Array | null }) {
    const { validators, voters } = this.#chain.view(at);
    return { actors: validators.actors, voters: voters.list.map(({ address }) => address) };
  }

  relays({ at, ...request }: RequestOf<Asks['relays']>): ReplyOf<Asks['relays']> {
    const { view, rules } = this.#chain.relays(at);
    const { tries, hash } = this.#chain.view(at);
    const staked = STAKED_BESIDE.map((type) => ({ type, count: tries.size(actorTree(type)) }));
    return { ...view.answer(request, rules), staked, blockHash: hash };
  }

  session(request: SessionRequest): Session {
    const { view, rules } = this.#chain.relays(null);
    const { header, hash } = this.#chain.tip;
    return view.session(request, rules, { height: header.height, hash });
  }

  async read(request: ReadRequest, envelope: Envelope): Promise<ReadAnswer> {
    const done = this.#metrics.readSeconds.startTimer();
    const [chain, cache] = [this.#chain, this.#cache];
    const view = chain.view(request.at);
    const accounts = new Lookup(request.accounts, view.overlay.account, cache.accounts);
    const pools = new Lookup(request.pools, view.overlay.pool, cache.pools);
    this.#metrics.cacheLookups.inc({ result: 'hit' }, request.accounts.length - accounts.missing.length);
    this.#metrics.cacheLookups.inc({ result: 'miss' }, accounts.missing.length);
    // Before the wait: a commit meanwhile releases the tries of the view.
    const replayed = view.tries.replayed(request.replayKeys);
    if (accounts.missing.length + pools.missing.length > 0) {
      const keys = { accounts: accounts.missing, pools: pools.missing };
      const tip = tipOf(chain);
      const { height } = tip;
      const rows = await this.#database
        .run(envelope.deadline_ms, async (sql) => {
          return (await Promise.all([readBalances(sql, height, keys), this.monitor.verify(sql, chain, tip)]))[0];
        })
        .catch((error: unknown) => {
          this.monitor.onError(error, chain);
          if (chain === this.#chain) throw error;
          return null;
        });
      // The rows of this height are gone with the chain that it was in.
      if (rows === null || chain !== this.#chain) return this.read(request, envelope);
      // A block that was committed meanwhile may have changed them.
      const isLatest = chain.tip.header.height === height;
      accounts.fill(rows.accounts, (key, amount) => isLatest && cache.accounts.put(key, amount));
      pools.fill(rows.pools, (key, amount) => isLatest && cache.pools.put(key, amount));
    }
    done();
    return {
      height: view.header.height,
      timestamp_ms: view.header.timestamp_ms,
      stateHash: view.header.stateHash,
      accounts: accounts.rows,
      pools: pools.rows,
      replayed,
    };
  }

  async stage(
    request: StageRequest,
    { deadline_ms }: Envelope,
  ): Promise<{ header: Uint8Array; blockHash: Uint8Array }> {
    const done = this.#metrics.stageSeconds.startTimer();
    const header = decodeHeader(request.header);
    const isComplete = header.stateHash.length > 0;
    if (isComplete && (await this.#isKnown(blockHash(header), header.height, deadline_ms))) {
      return { header: request.header, blockHash: blockHash(header) };
    }
    this.#requireChain();
    const chain = this.#chain;
    const { transactions, changes, receipts } = request;
    const hashed = this.#metrics.hashSeconds.startTimer();
    const block = chain.execute({ header, transactions, changes, receipts });
    hashed();
    const isStaged = (): boolean => chain.staged(block.hash) !== undefined;
    // Only a vote needs the block on the disk: one that is decided can be had again.
    if (!request.isDecided && !isStaged()) await this.#keepProposal(block, deadline_ms);
    if (isStaged()) block.tries.release();
    else await this.#makeRoom(chain.stage(block), deadline_ms);
    this.#metrics.staged.set(this.#chain.stagedBlocks);
    done();
    return { header: encodeHeader(block.header), blockHash: block.hash };
  }

  commit(request: RequestOf<Asks['commit']>, envelope: Envelope): Promise<ReplyOf<Asks['commit']>> {
    const turn = this.#committing.then(() => this.#commit(request, envelope));
    this.#committing = turn.catch(() => undefined);
    return turn;
  }

  async #commit(
    { blockHash: hash, commitQc }: RequestOf<Asks['commit']>,
    { deadline_ms, trace }: Envelope,
  ): Promise<ReplyOf<Asks['commit']>> {
    const path = this.#chain.pathTo(hash);
    if (path.length === 0) this.#requireTip(hash);
    // A child's header carries the QC that decided its parent.
    const decided = path.map((block, index) => {
      return { block, commitQc: path[index + 1]?.header.quorumCertificate ?? commitQc };
    });
    if (decided.length > 0) await this.#write(decided, deadline_ms, trace);
    const { header, validators } = this.#chain.tip;
    return { height: header.height, validators: [...validators.active.list] };
  }

  async block({ blockHash: hash }: { blockHash: Uint8Array }, { deadline_ms }: Envelope) {
    const staged = this.#chain.staged(hash);
    if (staged !== undefined) {
      return { block: encodeBlock({ header: staged.header, transactions: [...staged.transactions] }) };
    }
    return { block: await this.#database.run(deadline_ms, (sql) => readBlock(sql, hash)) };
  }

  async blocks(range: { from: bigint; count: number; maxBytes: number }, { deadline_ms }: Envelope) {
    return { blocks: await this.#database.run(deadline_ms, (sql) => readBlocks(sql, range)) };
  }

  prove(request: ProofRequest, { deadline_ms }: Envelope): Promise<ProofParts> {
    return prove({ chain: this.#chain, database: this.#database }, request, deadline_ms);
  }

  async journal({ transactions }: { transactions: Uint8Array[] }, { deadline_ms }: Envelope): Promise<object> {
    const done = this.#metrics.journalSeconds.startTimer();
    if (transactions.length > 0) await this.#journal.add(transactions, deadline_ms);
    this.#metrics.journal.set(this.#journal.size);
    done();
    return {};
  }

  journaled({ after, limit }: { after: bigint; limit: number }, { deadline_ms }: Envelope) {
    return this.#journal.page(after, limit, deadline_ms);
  }

  async forget({ hashes }: { hashes: Uint8Array[] }, { deadline_ms }: Envelope): Promise<object> {
    if (hashes.length > 0) await this.#journal.forget(hashes, deadline_ms);
    this.#metrics.journal.set(this.#journal.size);
    return {};
  }

  changes({ from }: { from: bigint }, { deadline_ms }: Envelope) {
    return this.#database.run(deadline_ms, (sql) => readSetChanges(sql, from, this.#rules));
  }

  async headers(range: { from: bigint; count: number }, { deadline_ms }: Envelope) {
    return { headers: await this.#database.run(deadline_ms, (sql) => readHeaders(sql, range, this.#rules)) };
  }

  async snapshots(_body: object, { deadline_ms }: Envelope) {
    const { blocksFrom } = await this.#database.run(deadline_ms, readExtent);
    // Genesis is not served as a block.
    return { heights: this.#snapshots.heights, earliest: blocksFrom > 1n ? blocksFrom : 1n };
  }

  async manifest({ height }: { height: bigint }) {
    return { manifest: await this.#snapshots.manifest(height) };
  }

  async chunk({ height, index }: { height: bigint; index: number }) {
    return { chunk: await this.#snapshots.chunk(height, index) };
  }

  async restoreBegin({ manifest }: { manifest: Uint8Array }) {
    return { missing: await this.#snapshots.begin(manifest, this.#chain.tip.header.height) };
  }

  async restoreChunk({ index, chunk }: { index: number; chunk: Uint8Array }): Promise<object> {
    await this.#snapshots.put(index, chunk);
    return {};
  }

  /**
   * While it runs, reads go on on the chain as it was. A commit that had its turn before is waited for by the
   * transaction; none begins after.
   */
  async restoreEnd(_body: object, { deadline_ms, trace }: Envelope): Promise<Tip> {
    this.#requireChain();
    this.#restoring = true;
    try {
      const restored = chainOf(await this.#snapshots.restore(deadline_ms), {
        relays: this.#relays,
        proofs: proofLimits(this.#context.config),
      });
      this.#chain.release();
      this.#chain = restored;
      this.#cache = emptyCaches();
    } finally {
      this.#restoring = false;
    }
    const { voters, commitQc, ...block } = this.tip();
    this.#context.emit(
      'committed',
      { ...block, hashes: new Uint8Array(), replayKeys: new Uint8Array(), accounts: [] },
      trace,
    );
    await this.#journal.count(deadline_ms);
    this.#measure();
    return { ...block, voters, commitQc };
  }

  async stop(): Promise<void> {
    this.monitor.stop();
    await this.#snapshots.stop();
    await this.#database.close();
  }

  async #keepProposal(block: StagedBlock, deadline_ms: number): Promise<void> {
    try {
      await this.#database.run(deadline_ms, (sql) => insertProposal(sql, block));
    } catch (error) {
      block.tries.release();
      throw error;
    }
  }

  async #write(decided: readonly DecidedBlock[], deadline_ms: number, trace: string): Promise<void> {
    this.#requireChain();
    const since_ns = this.#context.clock.monotonic_ns();
    const done = this.#metrics.commitSeconds.startTimer();
    const written = await this.#database
      .transaction(deadline_ms, (tx) => writeBlocks(tx, decided))
      .catch((error: unknown) => {
        this.monitor.onError(error, this.#chain);
        throw error;
      });
    done();
    for (const one of decided) this.#committed(one, since_ns, trace);
    this.#metrics.rows.inc(written.rows);
    if (written.isNew) this.#journal.left(written.unjournaled);
    else await this.#journal.count(deadline_ms);
    this.#measure();
  }

  /** Memory follows the database. */
  #committed({ block, commitQc }: DecidedBlock, since_ns: bigint, trace: string): void {
    const before = this.#chain.tip.validators;
    this.#chain.commit(block, commitQc);
    this.#snapshots.committed(block.header.height);
    this.#cache.accounts.apply(block.changes.accounts);
    this.#cache.pools.apply(block.changes.pools);
    const { header, hash, receipts, changes } = block;
    const facts = {
      height: header.height,
      txs: receipts.length,
      block: toHex(hash),
      proposer: toHex(header.proposerAddress),
      // Since it was proposed: by the clock of the proposer.
      age_ms: this.#context.clock.now() - Number(header.timestamp_ms),
      trace: traceOf(trace),
    };
    this.#log.info(facts, 'block committed');
    const about = { height: Number(header.height), in: trace };
    for (const { hash } of block.receipts) {
      this.#context.tracer?.note({ trace: transactionTrace(toHex(hash)), name: 'committed', since_ns, about });
    }
    this.#context.emit(
      'committed',
      {
        height: header.height,
        blockHash: hash,
        stateHash: header.stateHash,
        timestamp_ms: header.timestamp_ms,
        hashes: joinHashes(receipts.map((receipt) => receipt.hash)),
        replayKeys: joinHashes(receipts.map((receipt) => receipt.replayKey)),
        accounts: changes.accounts,
        validators: block.validators === before ? null : [...block.validators.active.list],
      },
      trace,
    );
  }

  /** True for a block that is staged or committed: staging it again changes nothing. */
  async #isKnown(hash: Uint8Array, height: bigint, deadline_ms: number): Promise<boolean> {
    if (this.#chain.staged(hash) !== undefined) return true;
    if (height > this.#chain.tip.header.height) return false;
    const stored = await this.#database.run(deadline_ms, (sql) => readHashAt(sql, height));
    return stored !== null && equalBytes(stored, hash);
  }

  /** @throws SNAPSHOT_RESTORING where the chain is about to be another one */
  #requireChain(): void {
    if (!this.#restoring) return;
    throw new CodedError('SNAPSHOT_RESTORING', 'a snapshot is being restored: ask for the tip when that is done.', {
      tip: this.#chain.tip.header.height,
    });
  }

  /** What is not staged may be committed already: the answer was lost. @throws BLOCK_NOT_STAGED */
  #requireTip(hash: Uint8Array): void {
    if (equalBytes(hash, this.#chain.tip.hash)) return;
    throw new CodedError('BLOCK_NOT_STAGED', `block ${toHex(hash)} is not staged: execute it, then commit`, {
      block: toHex(hash),
      tip: this.#chain.tip.header.height,
    });
  }

  async #makeRoom(evicted: readonly StagedBlock[], deadline_ms: number): Promise<void> {
    if (evicted.length === 0) return;
    this.#metrics.evicted.inc(evicted.length);
    this.#log.warn(
      { blocks: evicted.length },
      'too many undecided blocks: the ones not asked for longest were dropped',
    );
    const hashes = evicted.map(({ hash }) => hash);
    await this.#database.run(deadline_ms, (sql) => deleteProposals(sql, hashes));
  }

  #measure(): void {
    const { header, tries } = this.#chain.tip;
    this.#metrics.height.set(Number(header.height));
    this.#metrics.staged.set(this.#chain.stagedBlocks);
    this.#metrics.journal.set(this.#journal.size);
    this.#metrics.proofHeights.set(this.#chain.proofHeights);
    this.#metrics.proofBytes.set(tries.others_bytes);
    for (const tree of TREE_NAMES) this.#metrics.trieLeaves.set({ tree }, tries.size(tree));
  }
}

/** Collects balances from the overlay and the cache, and says which must be asked of the database. */
class Lookup {
  readonly rows: AccountRow[] = [];
  readonly missing: Uint8Array[] = [];

  constructor(addresses: readonly Uint8Array[], overlay: (key: string) => bigint | undefined, cache: BalanceCache) {
    for (const address of addresses) {
      const key = addressHex(address);
      const amount = overlay(key) ?? cache.get(key);
      if (amount === undefined) this.missing.push(address);
      else if (amount !== null) this.rows.push({ address, amount });
    }
  }

  /** Takes the answer of the database; what it leaves out is absent. */
  fill(found: readonly AccountRow[], remember: (key: string, amount: bigint | null) => void): void {
    this.rows.push(...found);
    const amounts = amountsByAddress(found);
    for (const key of this.missing.map(addressHex)) remember(key, amounts.get(key) ?? null);
  }
}

function emptyCaches(): Record<'accounts' | 'pools', BalanceCache> {
  return { accounts: new BalanceCache(), pools: new BalanceCache() };
}

function proofLimits({ database }: PersistenceStart): ProofLimits {
  return { heights: database.proof_heights, memory_bytes: database.proof_memory_mb * 2 ** 20 };
}

async function open(context: Ctx): Promise<Persistence> {
  const { config, clock, log } = context;
  const metrics = persistenceMetrics(context.metrics);
  const connect = (poolSize: number) => {
    const { url, schema } = config.database;
    return new Database({ url, schema, poolSize, clock, log, onRetry: () => metrics.retries.inc() });
  };
  const database = connect(config.database.pool_size);
  const { ineffective } = serverOf(config.database.url);
  if (ineffective.length > 0) log.warn({ parameters: ineffective }, 'these database.url parameters have no effect');
  try {
    const connected_ms = clock.monotonic_ms() + CONNECT_TIMEOUT_MS;
    await migrate(database, { schema: config.database.schema, deadline_ms: connected_ms, log });
    const started_ms = clock.monotonic_ms();
    const { genesis } = config;
    const relays = relayRulesOf(genesis, config.relaysFrom);
    const chain = await openChain(database, {
      ...{ genesis, relays },
      proofs: proofLimits(config),
      deadline_ms: connected_ms,
      log,
    });
    const journal = new Journal(database);
    await journal.count(connected_ms);
    const facts = { height: chain.tip.header.height, staged: chain.stagedBlocks, journaled: journal.size };
    log.info({ database: database.address, ...facts, took_ms: clock.monotonic_ms() - started_ms }, 'chain opened');
    const snapshots = new Snapshots({
      directory: config.snapshots,
      interval: config.database.snapshot_interval_blocks,
      ...{ genesis, relays },
      database,
      openDatabase: () => connect(SNAPSHOT_CONNECTIONS),
      clock,
      log,
      metrics,
    });
    await snapshots.open(chain.tip.header.height, connected_ms);
    const rules = validatorRules(genesis);
    const persistence = new Persistence(context, { database, journal, snapshots, rules, relays, chain, metrics });
    await persistence.monitor.start();
    return persistence;
  } catch (error) {
    await database.close();
    throw error;
  }
}

export default defineActor<typeof persistenceProtocol, PersistenceStart>({
  protocol: persistenceProtocol,
  uses: [],
  listens: [],
  start(context) {
    let persistence!: Persistence;
    return {
      parallel: { consensus: PARALLEL_CONSENSUS, bulk: PARALLEL_BULK, sync: PARALLEL_SYNC },
      tell: {},
      ask: {
        health: () => persistence.health(),
        tip: () => persistence.tip(),
        validators: (body) => persistence.validators(body),
        relays: (body) => persistence.relays(body),
        session: (body) => persistence.session(body),
        read: (body, envelope) => persistence.read(body, envelope),
        stage: (body, envelope) => persistence.stage(body, envelope),
        commit: (body, envelope) => persistence.commit(body, envelope),
        block: (body, envelope) => persistence.block(body, envelope),
        blocks: (body, envelope) => persistence.blocks(body, envelope),
        prove: (body, envelope) => persistence.prove(body, envelope),
        headers: (body, envelope) => persistence.headers(body, envelope),
        changes: (body, envelope) => persistence.changes(body, envelope),
        snapshots: (body, envelope) => persistence.snapshots(body, envelope),
        manifest: (body) => persistence.manifest(body),
        chunk: (body) => persistence.chunk(body),
        restoreBegin: (body) => persistence.restoreBegin(body),
        restoreChunk: (body) => persistence.restoreChunk(body),
        restoreEnd: (body, envelope) => persistence.restoreEnd(body, envelope),
        journal: (body, envelope) => persistence.journal(body, envelope),
        journaled: (body, envelope) => persistence.journaled(body, envelope),
        forget: (body, envelope) => persistence.forget(body, envelope),
      },
      // Not in `start`: a database that is away must not hold up the replacement of others.
      async ready() {
        persistence = await open(context);
      },
      stop: () => persistence?.stop(),
    };
  },
});
