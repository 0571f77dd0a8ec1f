import { generateKeyPair } from '@libp2p/crypto/keys';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { p2pConfigSchema } from '#actors/pocket/p2p/config.ts';
import { Network } from '#actors/pocket/p2p/io/network.ts';
import { testCheckpointer, testSigner, testTip } from '#actors/pocket/p2p/testing/network.ts';
import type { PersistenceProtocol, StoredBlock } from '#actors/pocket/persistence/protocol.ts';
import { decodeQc, encodeQc } from '#chain/consensus/consensus.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { decodeSyncResponse, encodeSyncRequest } from '#chain/sync/sync.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { systemRandom } from '#runtime/random.ts';

const TIMEOUT_MS = 5_000;
/** The most blocks that a peer serves in one response. */
const MAX_BLOCKS = 64;
/** It claims this many blocks more than exist, so that it is always asked. */
const CLAIMED_BLOCKS = 100n;

export interface LyingPeerOptions {
  readonly genesis: Genesis;
  /** The key of a genesis validator. */
  readonly seed: Uint8Array;
  /** Multiaddrs. */
  readonly listen: string;
  readonly peers: readonly string[];
  /** The address of the honest validator whose blocks it falsifies. */
  readonly source: Uint8Array;
}

/**
 * A real libp2p peer with a validator's certificate that serves bad blocks to syncing nodes. Its responses alternate
 * between blocks with unsigned certificates and blocks of other heights.
 */
export class LyingPeer {
  readonly #network: Network;
  readonly #source: Uint8Array;
  #lies = 0;
  /** The real blocks from height 1. Null until the first request. */
  #truth: readonly StoredBlock[] | null = null;

  private constructor(network: Network, source: Uint8Array) {
    this.#network = network;
    this.#source = source;
  }

  static async start({ genesis, seed, listen, peers, source }: LyingPeerOptions): Promise<LyingPeer> {
    const asks = (type: string, body: Record<string, unknown>) => liar.#answer(genesis, type, body);
    const network = await Network.listen(
      {
        config: p2pConfigSchema.parse({ listen: [listen], peers, key_file: 'unused' }),
        genesis,
        key: await generateKeyPair('Ed25519'),
        signer: testSigner(seed, genesis.networkId),
        persistence: { ready: true, tell: () => true, ask: asks } as unknown as Peer<PersistenceProtocol>,
        checkpointer: testCheckpointer(),
        clock: systemClock,
        random: systemRandom,
        log: pino({ level: 'silent' }),
        metrics: new Registry(),
      },
      {
        previewed: () => undefined,
        consensusMessage: () => undefined,
        transactions: () => undefined,
        announcement: () => undefined,
        checkpointVote: () => undefined,
        transactionsWanted: () => true,
        connected: () => undefined,
        wanted: () => undefined,
        distant: () => undefined,
      },
    );
    const liar = new LyingPeer(network, source);
    network.start();
    return liar;
  }

  /** True once it has fetched the real blocks. */
  get isReady(): boolean {
    return this.#truth !== null;
  }

  stop(): Promise<void> {
    return this.#network.stop();
  }

  async #answer(genesis: Genesis, type: string, body: Record<string, unknown>): Promise<object> {
    if (type === 'snapshots') return { heights: [], earliest: 1n };
    this.#truth ??= await this.#learn();
    if (type === 'tip') return testTip(genesis, BigInt(this.#truth.length) + CLAIMED_BLOCKS);
    if (type !== 'blocks') throw new CodedError('PEER_UNREACHABLE', 'this peer has blocks only');
    const { from, count } = body as { from: bigint; count: number };
    const isShifted = this.#lies++ % 2 === 1;
    const real = this.#blocks(isShifted ? from + 1n : from, count);
    // Beyond the tip, serve the first blocks instead.
    const blocks = real.length > 0 ? real : this.#blocks(1n, count);
    return { blocks: isShifted ? blocks : blocks.map(unsigned) };
  }

  #blocks(from: bigint, count: number): readonly StoredBlock[] {
    const start = Number(from - 1n);
    return this.#truth?.slice(start, start + count) ?? [];
  }

  /** Runs before the first bad response, because a peer stops answering after two. */
  async #learn(): Promise<readonly StoredBlock[]> {
    const request = encodeSyncRequest({ kind: 'blocks', from: 1n, count: MAX_BLOCKS });
    const answer = decodeSyncResponse(await this.#network.request(this.#source, request, TIMEOUT_MS));
    return answer.kind === 'blocks' ? answer.blocks : [];
  }
}

function unsigned({ block, commitQc }: StoredBlock): StoredBlock {
  const qc = decodeQc(commitQc);
  for (const partial of qc.signatures) partial.signature = new Uint8Array(64);
  return { block, commitQc: encodeQc(qc) };
}
