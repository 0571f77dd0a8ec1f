import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Logger, pino } from 'pino';
import postgres from 'postgres';
import { Registry } from 'prom-client';
import type { UpgradeV2 } from '#chain/activation/activation.ts';
import {
  BEACON_BLOCK_VERSION,
  type BeaconProof,
  BLOCK_VERSION,
  bodyRoot,
  encodeHeader,
  type Header,
} from '#chain/blocks/block.ts';
import { encodeQc, STEP_COMMIT, voteSignBytes } from '#chain/consensus/consensus.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { Actor } from '#chain/state/actor.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { decodeTransaction, replayKey, signTransaction } from '#chain/transactions/transaction.ts';
import type { Behaviour, Context, Envelope } from '#runtime/actor/actor.ts';
import { systemClock } from '#runtime/clock.ts';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';
import { type EmbeddedDatabase, startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';
import { testContext } from '#runtime/testing/context.ts';
import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import type { PersistenceStart } from '../config.ts';
import persistence from '../index.ts';
import type { ActorKey, ChangeSet, PersistenceProtocol, ReceiptRow, Tip } from '../protocol.ts';
import { SharedTip } from '../shared-tip.ts';
import { packStage, type ReadRows, type RowsRead, readRows, type StageRows } from './rows.ts';

export const silent = pino({ level: 'silent' });

/** A real server in its own directory. */
export interface TestServer {
  readonly url: string;
  readonly embedded: EmbeddedDatabase;
  readonly home: string;
  stop(): Promise<void>;
}

export async function testServer(settings: Readonly<Record<string, string>> = {}): Promise<TestServer> {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-test-'));
  const home = join(directory, 'home');
  const embedded = await startEmbedded({ home, log: silent, settings });
  return {
    url: embedded.url,
    embedded,
    home,
    async stop() {
      await embedded.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** A connection for inspecting what the actor wrote. @param schema null for the role's default */
export function connect(url: string, schema: string | null = 'potoroo'): postgres.Sql {
  return postgres(url, {
    max: 1,
    infer: true,
    fetch_types: false,
    onnotice: () => undefined,
    connection: schema === null ? {} : { search_path: schema },
  });
}

/** A key for each number from 1 to 65,535. */
export function seedOf(index: number): Uint8Array {
  const seed = new Uint8Array(32).fill(index % 256);
  seed[0] = (index % 256) ^ (index >> 8);
  return seed;
}

export function address(index: number): Uint8Array {
  return addressOf(publicKeyOf(seedOf(index)));
}

/** The number of the only validator of `testGenesis`, for `address`. */
export const VALIDATOR = 99;

/** One validator, and accounts 1 to `accounts` with a million each. */
export function testGenesis(options: { accounts?: number; window?: number; chain?: string } = {}): string {
  const key = publicKeyOf(seedOf(VALIDATOR));
  const validator = toHex(addressOf(key));
  return JSON.stringify({
    genesis_time: '2026-01-31T12:00:00.000Z',
    chain_id: options.chain ?? 'test',
    tx_window_blocks: options.window ?? 10,
    accounts: Array.from({ length: options.accounts ?? 3 }, (_, index) => ({
      address: toHex(address(index + 1)),
      amount: '1000000',
    })),
    validators: [
      {
        address: validator,
        public_key: toHex(key),
        service_url: 'localhost:1',
        staked_amount: '1000000000000',
        output: validator,
        chains: [],
      },
    ],
    applications: [
      {
        address: validator,
        public_key: toHex(key),
        chains: ['0001', 'axbx'],
        staked_amount: '5',
        output: validator,
      },
    ],
  });
}

type Asks = Behaviour<PersistenceProtocol>['ask'];
type Ask<K extends keyof Asks> = (body: Parameters<Asks[K]>[0]) => Promise<Awaited<ReturnType<Asks[K]>>>;

/** The actor without its runtime. */
export interface TestActor {
  readonly ask: { [K in Exclude<keyof Asks, 'stage' | 'read'>]: Ask<K> } & {
    stage(block: StageRows): ReturnType<Ask<'stage'>>;
    read(request: ReadRows): Promise<RowsRead>;
  };
  /** The requests in the form in which they travel between actors. */
  readonly packed: { [K in keyof Asks]: Ask<K> };
  /** The heights of the `committed` events. */
  readonly committed: bigint[];
  /** The last `committed` event. */
  readonly lastEvent: () => object;
  /** The memory of its SharedTip. */
  readonly sharedTip: SharedArrayBuffer;
  /** The errors that it passed to `context.fail`. */
  readonly failures: unknown[];
  readonly metrics: Registry;
  stop(): Promise<void>;
}

export async function startActor(
  url: string,
  options: {
    schema?: string;
    genesis?: string;
    /** The whole file, if `genesis` leaves out the accounts. */
    genesisSource?: PersistenceStart['genesisSource'];
    timeoutMs?: number;
    proofHeights?: number;
    /** Further keys of the `database` section. */
    database?: Partial<PersistenceStart['database']>;
    snapshots?: string;
    trieCache?: string;
    log?: Logger;
    interval?: number;
    retention?: number;
    startFrom?: 'genesis';
    expectsSnapshot?: boolean;
    sqlRows?: boolean;
    cores?: number;
    /** The memory of the SharedTip of an earlier incarnation. */
    sharedTip?: SharedArrayBuffer;
    onCommitted?: (event: object) => void;
    haltHeight?: number;
    relaysFrom?: number | null;
    upgradeV2?: UpgradeV2 | undefined;
    skipUpgrades?: readonly number[] | undefined;
  } = {},
): Promise<TestActor> {
  const committed: bigint[] = [];
  let lastEvent = {};
  const sharedTip = options.sharedTip ?? SharedTip.createMemory();
  const failures: unknown[] = [];
  const ownSnapshots = join(tmpdir(), `potoroo-snapshots-${randomUUID()}`);
  const snapshots = options.snapshots ?? ownSnapshots;
  const ownCache = `${ownSnapshots}-cache`;
  const metrics = new Registry();
  const text = options.genesis ?? testGenesis();
  const context: Context<PersistenceProtocol, PersistenceStart> = {
    ...testContext<PersistenceStart>('persistence', {
      database: {
        url,
        read_url: '',
        read_wait_ms: 0,
        // The shared test server does not sync.
        durable_storage: true,
        programs: '',
        schema: options.schema ?? 'potoroo',
        pool_size: 3,
        proof_heights: options.proofHeights ?? 100,
        proof_memory_mb: 32,
        retention: options.retention ?? 'archive',
        sql_rows: options.sqlRows ?? false,
        start_from: options.startFrom ?? 'snapshot',
        snapshot_interval_blocks: options.interval ?? 0,
        ...options.database,
      },
      genesis: parseGenesis(text),
      genesisSource: options.genesisSource ?? keptText(text),
      expectsSnapshot: options.expectsSnapshot,
      relaysFrom: options.relaysFrom ?? null,
      haltHeight: options.haltHeight,
      upgradeV2: options.upgradeV2,
      skipUpgrades: options.skipUpgrades,
      snapshots,
      trieCache: options.trieCache ?? ownCache,
      sharedTip,
      cores: options.cores,
    }),
    ...(options.log && { log: options.log }),
    metrics,
    peer: () => {
      throw new Error('persistence has no peers');
    },
    emit: (_type, body) => {
      if (!('height' in body)) return;
      committed.push(body.height);
      lastEvent = body;
      options.onCommitted?.(body);
    },
    fail: (error) => {
      failures.push(error);
    },
  };
  const behaviour = await persistence.start(context);
  await behaviour.ready?.();
  const envelope = (): Envelope => ({
    from: 'test',
    trace: '',
    deadlineMs: systemClock.monotonicMs() + (options.timeoutMs ?? 10_000),
  });
  const packed = Object.fromEntries(
    Object.entries(behaviour.ask).map(([name, handler]) => [
      name,
      async (body: never) => (handler as (body: never, envelope: Envelope) => unknown)(body, envelope()),
    ]),
  ) as unknown as TestActor['packed'];
  const ask: TestActor['ask'] = {
    ...packed,
    stage: (block) => packed.stage(packStage(block)),
    read: (request) => readRows(packed.read, request),
  };
  const stop = async () => {
    await behaviour.stop();
    for (const directory of [ownSnapshots, ownCache]) rmSync(directory, { recursive: true, force: true });
  };
  return { ask, packed, committed, lastEvent: () => lastEvent, sharedTip, failures, metrics, stop };
}

/** A `stage` request for a block on `tip`, with one transaction for each transfer. */
export function draft(
  parent: Pick<Tip, 'height' | 'blockHash'>,
  options: {
    payments?: Payment[];
    time?: bigint;
    tag?: string;
    parentQc?: Uint8Array;
    actors?: Actor[];
    removedActors?: ActorKey[];
    ibc?: ChangeSet['ibc'];
    /** In addition to the DAO's pool. */
    pools?: ChangeSet['pools'];
    /** Makes it a header of version 2. */
    beacon?: BeaconProof;
  } = {},
): { header: Uint8Array; transactions: Uint8Array[]; changes: ChangeSet; receipts: ReceiptRow[] } {
  const payments = options.payments ?? [];
  const height = parent.height + 1n;
  const transactions = payments.map((payment, index) =>
    transactionOf(payment, `${options.tag ?? ''}${height}/${index}`),
  );
  const header: Header = {
    height,
    networkId: 'test',
    stateHash: new Uint8Array(),
    prevStateHash: new Uint8Array(),
    proposerAddress: address(VALIDATOR),
    quorumCertificate: options.parentQc ?? (height > 1n ? qcOf(parent.blockHash, parent.height) : new Uint8Array()),
    timestamp_ms: options.time ?? 1_800_000_000_000n + height,
    stateTreeHashes: [],
    valSetHash: new Uint8Array(),
    nextValSetHash: new Uint8Array(),
    ...(options.beacon ? { version: BEACON_BLOCK_VERSION, beacon: options.beacon } : { version: BLOCK_VERSION }),
    parentHash: parent.blockHash,
    bodyRoot: bodyRoot(transactions),
  };
  return {
    header: encodeHeader(header),
    transactions,
    changes: {
      accounts: payments.map(({ to, balance }) => ({ address: to, amount: balance })),
      pools: [{ address: POOL_DAO, amount: height * 10n }, ...(options.pools ?? [])],
      actors: options.actors ?? [],
      removedActors: options.removedActors ?? [],
      values: [],
      ...(options.ibc && { ibc: options.ibc }),
    },
    receipts: payments.map((payment, index) => receiptOf(payment, transactions[index] as Uint8Array)),
  };
}

export interface Payment {
  readonly to: Uint8Array;
  /** The balance of `to` after the transfer. */
  readonly balance: bigint;
  readonly validUntil: bigint;
  readonly code?: number;
}

function transactionOf({ to, balance, validUntil }: Payment, nonce: string): Uint8Array {
  const message = { type: 'utility.MessageSend' as const, from: address(1), to, amount: balance || 1n };
  const networkId = validUntil === 0n ? '' : 'test';
  return signTransaction({ message, nonce, networkId, validUntilHeight: validUntil }, seedOf(1)).bytes;
}

function receiptOf(payment: Payment, bytes: Uint8Array): ReceiptRow {
  return {
    hash: sha3_256(bytes),
    replayKey: replayKey(decodeTransaction(bytes)),
    validUntilHeight: payment.validUntil,
    code: payment.code ?? 0,
    error: payment.code === undefined ? '' : 'insufficient amount',
    signer: address(1),
    recipient: payment.to,
    messageType: 'utility.MessageSend',
  };
}

/** The commit QC of the genesis validator. Another round gives an equivalent QC with different bytes. */
export function qcOf(blockHash: Uint8Array, height = 1n, round = 0): Uint8Array {
  const vote = { height, round, step: STEP_COMMIT, blockHash };
  const signature = sign(seedOf(VALIDATOR), voteSignBytes({ networkId: 'test', ...vote }));
  return encodeQc({ ...vote, signatures: [{ address: address(VALIDATOR), signature }] });
}

/** Stages and commits one block on the tip. */
export async function advance(actor: TestActor, options: Parameters<typeof draft>[1] = {}): Promise<Tip> {
  await decide(actor, {}, options);
  return actor.ask.tip({});
}

/** Like `advance`, with other changes than those of the draft. */
export async function decide(
  actor: TestActor,
  changes: Partial<ChangeSet>,
  options?: Parameters<typeof draft>[1],
  onDraft?: (block: ReturnType<typeof draft>) => void,
): Promise<void> {
  const tip = await actor.ask.tip({});
  const block = draft(tip, options);
  onDraft?.(block);
  const { blockHash } = await actor.ask.stage({ ...block, changes: { ...block.changes, ...changes } });
  await actor.ask.commit({ blockHash, commitQc: qcOf(blockHash, tip.height + 1n) });
}
