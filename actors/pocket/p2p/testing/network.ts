import type { TestContext } from 'node:test';
import { generateKeyPair } from '@libp2p/crypto/keys';
import type { PrivateKey } from '@libp2p/interface';
import { type Logger, pino } from 'pino';
import { Registry } from 'prom-client';
import type { CheckpointerProtocol } from '#actors/pocket/checkpointer/protocol.ts';
import type { PersistenceProtocol, Tip } from '#actors/pocket/persistence/protocol.ts';
import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import { certificateSignBytes, encodeCertificate } from '#chain/consensus/certificate.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { splitByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { type Genesis, genesisValidators } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { Announcement } from '#chain/sync/announcement.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { type Clock, systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import { systemRandom } from '#runtime/random.ts';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { until as pollUntil } from '#test/support/command.ts';
import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { toArrays } from '#wasm/slices.ts';
import { p2pConfigSchema } from '../config.ts';
import type { Violation } from '../core/score.ts';
import { Network } from '../io/network.ts';
import type { TreeMode } from '../protocol.ts';

/** Seeds of test validators. */
export const seedOf = (index: number): Uint8Array => new Uint8Array(32).fill(index + 1);
export const addressOfValidator = (index: number): Uint8Array => addressOf(publicKeyOf(seedOf(index)));
export const hexOf = (index: number): string => toHex(addressOfValidator(index));

export function testGenesis(validators: number, networkId = 'test'): Genesis {
  const list = Array.from({ length: validators }, (_, index) => {
    const publicKey = publicKeyOf(seedOf(index));
    const address = toHex(addressOf(publicKey));
    const key = { address, public_key: toHex(publicKey), output: address };
    return {
      ...key,
      service_url: 'host:1',
      staked_amount: '1000',
      chains: [],
      paused_height: -1,
      unstaking_height: -1,
    };
  });
  return parseGenesis(JSON.stringify({ genesis_time: '2026-01-01T00:00:00Z', chain_id: networkId, validators: list }));
}

/** An actor that is always ready, and answers every request with this function. */
export function stubPeer<P extends Protocol>(ask: (type: string, body: never) => Promise<unknown>): Peer<P> {
  return { ready: true, tell: () => true, ask } as unknown as Peer<P>;
}

/** What a test may change in the certificate a node presents. */
export interface Forgery {
  networkId?: string;
  peerId?: string;
  lifetimeMs?: number;
}

/** A signer for the seed. The first `down` requests fail. */
export function testSigner(seed: Uint8Array, networkId: string, forgery: Forgery = {}, down = 0): Peer<SignerProtocol> {
  const publicKey = publicKeyOf(seed);
  let failures = down;
  const certify = ({ peerId, expires_ms }: { peerId: string; expires_ms: number }): Uint8Array => {
    const { lifetimeMs } = forgery;
    const unsigned = {
      networkId: forgery.networkId ?? networkId,
      peerId: forgery.peerId ?? peerId,
      expiresMs: lifetimeMs === undefined ? expires_ms : Date.now() + lifetimeMs,
      publicKey,
    };
    return encodeCertificate({ ...unsigned, signature: sign(seed, certificateSignBytes(unsigned)) });
  };
  return stubPeer(async (type, wanted: { peerId: string; expires_ms: number }) => {
    if (failures-- > 0) throw new CodedError('ACTOR_RESTARTED', 'the signer is down');
    if (type === 'identity') return { publicKey, address: addressOf(publicKey) };
    return { certificate: certify(wanted), expires_ms: wanted.expires_ms };
  });
}

/** Persistence at genesis, with the genesis validators and no snapshots. */
function testPersistence(genesis: Genesis): Peer<PersistenceProtocol> {
  return stubPeer(async (type) => (type === 'snapshots' ? { heights: [], earliest: 0n } : testTip(genesis)));
}

/** A checkpointer that has these votes for every height. */
export function testCheckpointer(votes: Uint8Array[] = []): Peer<CheckpointerProtocol> {
  return stubPeer(async () => ({ votes }));
}

export function testTip(genesis: Genesis, height = 0n): Tip {
  const list = [...genesisValidators(genesis).list];
  const hash = new Uint8Array(32);
  const blocks = { blockHash: hash, stateHash: hash, timestamp_ms: 0n, commitQc: null };
  return { height, ...blocks, voters: list, validators: list };
}

export type TestNode = Awaited<ReturnType<typeof testNode>>;

export interface TestNodeOptions {
  index?: number;
  seed?: Uint8Array;
  genesis?: Genesis;
  peers?: string[];
  sentries?: string[];
  privatePeers?: string[];
  port?: number;
  /** Overrides the loopback listen address. */
  listen?: string;
  key?: PrivateKey;
  signer?: Peer<SignerProtocol>;
  persistence?: Peer<PersistenceProtocol>;
  discover?: boolean;
  peersFile?: string;
  rulesFile?: string;
  announce?: string[];
  maxObservers?: number;
  maxConnections?: number;
  tree?: TreeMode;
  /** What its checkpointer serves to peers. */
  checkpointVotes?: Uint8Array[];
  onCheckpointVote?: (id: number, vote: Uint8Array) => void;
  onPreview?: (height: bigint, draft: Uint8Array) => void;
  onAnnouncement?: (from: Uint8Array, announcement: Announcement) => void;
  clock?: Clock;
  log?: Logger;
}

/** Four validators. */
export const GENESIS = testGenesis(4);

export async function testNode(options: TestNodeOptions) {
  const genesis = options.genesis ?? GENESIS;
  const port = options.port ?? (await findFreePort());
  const key = options.key ?? (await generateKeyPair('Ed25519'));
  const metrics = new Registry();
  const received: { from: string; message: Uint8Array }[] = [];
  const batches: { transactions: Uint8Array[]; peerId: string | null }[] = [];
  const connected: number[] = [];
  // The hex addresses of the last `connected`, `wanted` and `distant` events.
  let known: string[] = [];
  let wantedOf: string[] = [];
  let distant: string[] = [];
  const config = p2pConfigSchema.parse({
    listen: [options.listen ?? `/ip4/127.0.0.1/tcp/${port}`],
    peers: options.peers ?? [],
    sentries: options.sentries ?? [],
    private_peers: options.privatePeers ?? [],
    announce: options.announce ?? [],
    key_file: 'unused',
    peers_file: options.peersFile ?? '',
    rules_file: options.rulesFile ?? '',
    discover: options.discover ?? true,
    tree: options.tree,
    max_observers: options.maxObservers,
    max_connections: options.maxConnections,
  });
  const network = await Network.listen(
    {
      config,
      genesis,
      key,
      signer: options.signer ?? testSigner(options.seed ?? seedOf(options.index ?? 0), genesis.networkId),
      persistence: options.persistence ?? testPersistence(genesis),
      checkpointer: testCheckpointer(options.checkpointVotes),
      clock: options.clock ?? systemClock,
      random: systemRandom,
      log: options.log ?? pino({ level: process.env.TEST_LOG ?? 'silent' }),
      metrics,
    },
    {
      consensusMessage: (from, message) => received.push({ from: toHex(from), message: Uint8Array.from(message) }),
      transactions: (list, peerId, isForwarded) =>
        batches.push({ transactions: toArrays(splitByteList(list)), peerId: isForwarded ? null : peerId }),
      previewed: (height, draft) => options.onPreview?.(height, draft),
      announcement: (from, announcement) => options.onAnnouncement?.(from, announcement),
      checkpointVote: (id, _peerId, vote) => options.onCheckpointVote?.(id, vote),
      transactionsWanted: () => true,
      connected: (validators, addresses) => {
        connected.push(validators);
        known = addresses.map(toHex);
      },
      distant: (addresses) => {
        distant = addresses.map(toHex);
      },
      wanted: (addresses) => {
        wantedOf = addresses.map(toHex);
      },
    },
  );
  network.start();
  /** The value of a counter, summed over the labels that match. */
  const metric = async (name: string, labels: Record<string, string> = {}): Promise<number> => {
    const values = (await metrics.getSingleMetric(name)?.get())?.values ?? [];
    const matching = values.filter((one) => Object.entries(labels).every(([key, value]) => one.labels[key] === value));
    return matching.reduce((sum, { value }) => sum + value, 0);
  };
  return {
    network,
    key,
    received,
    batches,
    connected,
    known: () => known,
    wantedOf: () => wantedOf,
    distant: () => distant,
    port,
    address: `/ip4/127.0.0.1/tcp/${port}/p2p/${network.peerId}`,
    metric,
    violations: (reason?: Violation) => metric('potoroo_p2p_violations_total', reason ? { reason } : {}),
    bans: () => metric('potoroo_p2p_bans_total'),
    copiesOf: (message: Uint8Array) => received.filter((one) => equalBytes(one.message, message)),
    stop: () => network.stop(),
  };
}

/** A `testNode` that stops when the test ends. */
export async function startNode(t: TestContext, options: TestNodeOptions = {}): Promise<TestNode> {
  const node = await testNode(options);
  t.after(() => node.stop());
  return node;
}

/** Fully meshed validators. Each knows all addresses, its own included. */
export async function testMesh(count: number, options: TestNodeOptions = {}): Promise<TestNode[]> {
  const ports = await Promise.all(Array.from({ length: count }, findFreePort));
  const peers = ports.map((port) => `/ip4/127.0.0.1/tcp/${port}`);
  const nodes = await Promise.all(ports.map((port, index) => testNode({ ...options, index, port, peers })));
  await untilValidators(count - 1, ...nodes);
  return nodes;
}

/** The system clock, with other delays for its timers. */
export function clockWithDelays(change: (delayMs: number) => number): Clock {
  return { ...systemClock, after: (delayMs, run) => systemClock.after(change(delayMs), run) };
}

/** The system clock with a fixed time, so that rate limits do not refill. */
export function frozenClock(): Clock {
  const nowMs = systemClock.now();
  return { ...systemClock, now: () => nowMs };
}

export async function until(holds: () => boolean | Promise<boolean>, what: string): Promise<void> {
  await pollUntil(what, holds);
}

/** Waits until each node reaches exactly this many other validators. */
export function untilValidators(count: number, ...nodes: TestNode[]): Promise<void> {
  return until(() => nodes.every(({ network }) => network.provenValidators === count), `${count} reachable validators`);
}

export function untilViolations(node: TestNode, reason: Violation, count = 1): Promise<void> {
  return until(async () => (await node.violations(reason)) === count, `${count} times ${reason}`);
}
