import { consensusProtocol } from '#actors/pocket/consensus/protocol.ts';
import { p2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import { CatchUp } from '#actors/pocket/persistence/core/catch-up.ts';
import { type AccountRow, persistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { blockHash, decodeHeader, encodeHeader } from '#chain/blocks/block.ts';
import { encodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { hexHashes } from '#chain/encoding/hash-list.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { amountsByAddress } from '#chain/state/account.ts';
import type { Actor } from '#chain/state/actor.ts';
import { unpackBalances } from '#chain/state/balance-list.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { defineActor, listen, type Peer } from '#runtime/actor/actor.ts';
import { sleep } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import type { ReplyOf, RequestOf } from '#runtime/messaging/protocol.ts';
import { ignored, unasked } from '#runtime/testing/actors/unasked.ts';
import { type HostedActor, SingleThreadHost } from '#runtime/testing/single-thread.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { utilityConfigSchema } from '../config.ts';
import utility from '../index.ts';
import { type SubmitResult, submitResults, type UtilityProtocol, utilityProtocol } from '../protocol.ts';
import { TestDisk } from './disk.ts';
import { lookUp } from './reads.ts';
import { submitted } from './submit.ts';

type Asks = (typeof persistenceProtocol)['ask'];
type Stage = RequestOf<Asks['stage']>;

interface State {
  readonly height: bigint;
  readonly hash: Uint8Array;
  readonly timestamp_ms: bigint;
  readonly accounts: ReadonlyMap<string, bigint>;
  readonly pools: ReadonlyMap<string, bigint>;
  readonly replayed: ReadonlySet<string>;
  readonly staged: Stage | null;
}

/** An in-memory persistence. Like a database, it survives actor restarts. */
export class Store {
  tip: State;
  readonly validators: Actor[];
  readonly params: [string, string][];
  readonly emptyBlockIntervalMs: number;
  readonly states = new Map<string, State>();
  /** The rows of table `journal`, by hex hash. */
  readonly journal = new Map<string, { number: bigint; bytes: Uint8Array }>();
  reads = 0;
  /** The time that `stage` reports, and the time that it waits. */
  hashMs = 0;
  flushMs = 0;
  /** The request kinds that currently fail. */
  failing = new Set<string>();
  #journaled = 0n;

  constructor(genesis: string) {
    const { accounts, pools, validators, params, emptyBlockInterval_ms } = parseGenesis(genesis);
    this.emptyBlockIntervalMs = emptyBlockInterval_ms;
    this.params = [...params];
    this.validators = validators;
    this.tip = {
      height: 0n,
      hash: new Uint8Array(32).fill(1),
      timestamp_ms: 0n,
      accounts: amountsByAddress(accounts),
      pools: amountsByAddress(pools),
      replayed: new Set(),
      staged: null,
    };
    this.states.set(toHex(this.tip.hash), this.tip);
  }

  read({ at, ...request }: RequestOf<Asks['read']>): ReplyOf<Asks['read']> {
    this.#mayFail('read');
    this.reads++;
    const state = at === null ? this.tip : this.#state(at);
    const voters = this.validators.map(({ address }) => address);
    return {
      blockHash: state.hash,
      height: state.height,
      timestamp_ms: state.timestamp_ms,
      stateHash: stateHash(state),
      stateBytes: 0,
      ...lookUp(request, state),
      validators: request.validators ? { actors: this.validators, voters } : undefined,
    };
  }

  stage(request: Stage): ReplyOf<Asks['stage']> {
    const header = decodeHeader(request.header);
    const parent = this.#state(header.parentHash);
    const put = (from: ReadonlyMap<string, bigint>, rows: AccountRow[]) =>
      new Map([...from, ...rows.map(({ address, amount }): [string, bigint] => [toHex(address), amount])]);
    const state: State = {
      height: header.height,
      hash: header.parentHash,
      timestamp_ms: header.timestamp_ms,
      accounts: put(parent.accounts, unpackBalances(request.balances)),
      pools: put(parent.pools, request.changes.pools),
      replayed: new Set([...parent.replayed, ...hexHashes(request.receipts.replayKeys)]),
      staged: request,
    };
    const computed = stateHash(state);
    if (header.stateHash.length > 0 && !equalBytes(header.stateHash, computed)) {
      throw new CodedError('STATE_HASH_MISMATCH', 'another state');
    }
    // No transaction here changes the validators.
    const set = { valSetHash: VALIDATORS_HASH, nextValSetHash: VALIDATORS_HASH };
    const complete = { ...header, ...set, stateHash: computed, stateTreeHashes: [{ name: 'account', root: computed }] };
    const hash = blockHash(complete);
    this.states.set(toHex(hash), { ...state, hash });
    return { header: encodeHeader(complete), blockHash: hash, hashMs: this.hashMs };
  }

  commit(hash: Uint8Array): State {
    this.tip = this.#state(hash);
    return this.tip;
  }

  write(transactions: Uint8Array[]): void {
    for (const bytes of transactions) {
      const key = toHex(transactionHash(bytes));
      if (!this.journal.has(key)) this.journal.set(key, { number: ++this.#journaled, bytes: Uint8Array.from(bytes) });
    }
  }

  page(after: bigint, limit: number): { transactions: Uint8Array[]; last: bigint } {
    const rows = [...this.journal.values()].filter(({ number }) => number > after).slice(0, limit);
    return { transactions: rows.map(({ bytes }) => bytes), last: rows.at(-1)?.number ?? after };
  }

  #state(hash: Uint8Array): State {
    const state = this.states.get(toHex(hash));
    if (state === undefined) throw new CodedError('PARENT_UNKNOWN', 'no such block');
    return state;
  }

  #mayFail(what: string): void {
    if (this.failing.delete(what)) throw new CodedError('DATABASE_DOWN', 'ordered to fail');
  }
}

const VALIDATORS_HASH = sha256(new TextEncoder().encode('validators'));

function stateHash({ accounts, pools, replayed }: Omit<State, 'hash'>): Uint8Array {
  const rows = (map: ReadonlyMap<string, bigint>) => [...map].filter(([, n]) => n > 0n).sort();
  return sha256(new TextEncoder().encode(String([rows(accounts), '|', rows(pools), '|', [...replayed].sort()])));
}

function persistenceOf(store: Store) {
  let catchUp: CatchUp;
  return defineActor<typeof persistenceProtocol, object>({
    protocol: persistenceProtocol,
    uses: [],
    listens: [],
    start: (context) => ({
      ready: () => {
        catchUp = new CatchUp(context.clock, store.emptyBlockIntervalMs, store.tip);
      },
      tell: {},
      ask: {
        ...unasked(persistenceProtocol),
        catchUp: () => ({ isCatchingUp: catchUp.isCatchingUp }),
        tip: () => {
          const { height, hash, timestamp_ms } = store.tip;
          return {
            height,
            blockHash: hash,
            stateHash: stateHash(store.tip),
            timestamp_ms,
            commitQc: null,
            voters: [],
            validators: [],
          };
        },
        params: () => ({ blockHash: store.tip.hash, height: store.tip.height, params: store.params, stateBytes: 0 }),
        read: (request) => store.read(request),
        prehash: () => ({ hashMs: 0 }),
        stage: async (request) => {
          if (store.flushMs > 0) await sleep(context.clock, store.flushMs);
          return store.stage(request);
        },
        commit: ({ blockHash }) => {
          const { height, hash, timestamp_ms, staged } = store.commit(blockHash);
          context.emit('committed', {
            height,
            blockHash: hash,
            stateHash: stateHash(store.tip),
            timestamp_ms,
            hashes: staged!.receipts.hashes,
            replayKeys: staged!.receipts.replayKeys,
            balances: staged!.balances,
            validators: null,
            params: null,
            stateBytes: 0,
            isCatchingUp: catchUp.onTip(timestamp_ms),
          });
          return { height, validators: [] };
        },

        journaled: ({ after, limit }) => store.page(after, limit),
        forget: ({ hashes }) => {
          for (const hash of hashes) store.journal.delete(toHex(hash));
          return {};
        },
      },
      stop: () => undefined,
    }),
  });
}

/** One utility actor with its peers modelled, in virtual time. */
export class World {
  readonly store: Store;
  readonly disk = new TestDisk();
  readonly host: SingleThreadHost;
  /** Hex hashes handed to the network. */
  readonly gossiped: string[] = [];
  /** Peers that were reported for invalid transactions. */
  readonly penalized: string[] = [];
  /** The mempool sizes that were reported to consensus. */
  readonly reportedSizes: number[] = [];
  emitGossip: (transactions: Uint8Array[], peerId?: string) => void = () => undefined;
  /** The draft blocks handed to the network. */
  readonly drafts: Uint8Array[] = [];
  emitPreview: (height: bigint, draft: Uint8Array) => void = () => undefined;
  emitConnected: (...addresses: Uint8Array[]) => void = () => undefined;
  #utility: Peer<UtilityProtocol> | undefined;
  #persistence: Peer<typeof persistenceProtocol> | undefined;

  constructor(genesis: string, settings: object = {}, haltHeight?: number) {
    this.store = new Store(genesis);
    const utilityConfig = utilityConfigSchema.parse(settings);
    const actors = [
      { definition: persistenceOf(this.store), config: {} },
      { definition: this.#p2p(), config: {} },
      {
        definition: utility,
        config: {
          genesis: parseGenesis(genesis),
          relaysFrom: null,
          haltHeight,
          utility: utilityConfig,
          ...this.disk.settings,
        },
      },
      { definition: this.#consensus(), config: {} },
    ];
    this.host = new SingleThreadHost(actors as unknown as HostedActor[], { seed: 1n, startMs: 1_000_000 });
  }

  get utility(): Peer<UtilityProtocol> {
    return this.#utility!;
  }

  /** Advances virtual time until the request completes. */
  async settle<T>(promise: Promise<T>): Promise<T> {
    const outcome = promise.then(
      (value) => ({ value }),
      (error: unknown) => ({ error }),
    );
    await this.host.advance(2_000);
    const settled = await outcome;
    if ('error' in settled) throw settled.error;
    return settled.value;
  }

  async submit(...transactions: Uint8Array[]): Promise<number[]> {
    return (await this.settle(this.send(...transactions))).map(({ code }) => code);
  }

  /** Submits without letting time pass. */
  async send(...transactions: Uint8Array[]): Promise<SubmitResult[]> {
    return submitResults(await this.utility.ask('submit', { transactions: joinByteList(transactions) }));
  }

  propose(proposer: Uint8Array, rest: object = {}) {
    const { height, hash, timestamp_ms } = this.store.tip;
    return this.settle(
      this.utility.ask('propose', {
        parent: hash,
        height: height + 1n,
        timestamp_ms: timestamp_ms + 500n,
        proposer,
        quorumCertificate: height === 0n ? new Uint8Array() : this.#certificate(hash, height),
        ...rest,
      }),
    );
  }

  execute(block: Uint8Array): Promise<{ blockHash: Uint8Array }> {
    return this.settle(this.utility.ask('execute', { block }));
  }

  /** Executes and commits a block of another node. */
  async follow(block: Uint8Array): Promise<void> {
    await this.commit((await this.execute(block)).blockHash);
  }

  /** A commit QC of all validators, with placeholder signatures. */
  #certificate(blockHash: Uint8Array, height: bigint): Uint8Array {
    const signatures = this.store.validators.map(({ address }) => ({ address, signature: new Uint8Array(64).fill(1) }));
    return encodeQc({ height, round: 0, step: STEP_COMMIT, blockHash, signatures });
  }

  /** Commits blocks without time passing between them. */
  commit(...hashes: Uint8Array[]): Promise<object> {
    const commitQc = new Uint8Array([1]);
    return this.settle(
      Promise.all(hashes.map((blockHash) => this.#persistence!.ask('commit', { blockHash, commitQc }))),
    );
  }

  /** Kills utility, and gives its next incarnation a second. */
  async restart(): Promise<void> {
    await this.host.kill('utility');
    await this.host.restart('utility');
    await this.host.advance(1_000);
  }

  /** Kills utility, and returns the hex hashes that its next incarnation restores from the journal. */
  async restored(): Promise<string[]> {
    await this.host.kill('utility');
    await this.host.restart('utility');
    return this.pendingHashes();
  }

  balance(hex: string): bigint {
    return this.store.tip.accounts.get(hex) ?? 0n;
  }

  async pendingHashes(): Promise<string[]> {
    const { transactions } = await this.settle(this.utility.ask('pending', { page: 1, perPage: 1_000 }));
    return transactions.map(({ hash }) => hash);
  }

  #p2p() {
    return defineActor<typeof p2pProtocol, object>({
      protocol: p2pProtocol,
      uses: [],
      listens: [],
      start: (context) => {
        this.emitGossip = (transactions, peerId) =>
          context.emit('transactions', {
            transactions: joinByteList(transactions),
            peerId: peerId ?? 'validator',
            isForwarded: peerId === undefined,
          });
        this.emitPreview = (height, draft) => context.emit('previewed', { height, draft });
        this.emitConnected = (...addresses) => context.emit('connected', { validators: 0, addresses });
        return {
          tell: {
            ...ignored(p2pProtocol),
            preview: ({ draft }) => void this.drafts.push(draft),
            worthless: ({ peerId }) => void this.penalized.push(peerId),
            gossip: (request) => {
              this.gossiped.push(...submitted(request).map((bytes) => toHex(transactionHash(bytes))));
            },
          },
          ask: unasked(p2pProtocol),
          stop: () => undefined,
        };
      },
    });
  }

  #consensus() {
    return defineActor<typeof consensusProtocol, object>({
      protocol: consensusProtocol,
      uses: [utilityProtocol, persistenceProtocol],
      listens: [utilityProtocol],
      start: (context) => {
        this.#utility = context.peer(utilityProtocol);
        this.#persistence = context.peer(persistenceProtocol);
        return {
          tell: ignored(consensusProtocol),
          ask: unasked(consensusProtocol),
          on: listen(utilityProtocol, { mempool: ({ transactions }) => void this.reportedSizes.push(transactions) }),
          stop: () => undefined,
        };
      },
    });
  }
}
