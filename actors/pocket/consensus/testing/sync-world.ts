import assert from 'node:assert/strict';
import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { blockHash, decodeBlock, decodeHeader, encodeBlock, encodeHeader } from '#chain/blocks/block.ts';
import { changesValidators } from '#chain/blocks/validator-changes.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { decodeSnapshotManifest, isSnapshotChunk, type SnapshotManifest } from '#chain/sync/snapshot.ts';
import type { HistoryPolicy } from '#chain/sync/snapshot-policy.ts';
import type { SyncedHeader } from '#chain/sync/sync.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { CoreEvent, CoreRequest, Effect, HeaderQuery, PeerRequest, RunBlock } from '../core/effect.ts';
import type { Input } from '../core/input.ts';
import { hotpokt, type Rules } from '../core/rules.ts';
import type { State } from '../core/state.ts';
import { begin, isRequestPending } from '../core/step.ts';
import { type Chain, type ChainSnapshot, commitQcOf, NETWORK, START_MS, verifyModelQc } from './chain.ts';
import { checkedStep } from './checked-step.ts';
import { eventsOf } from './events.ts';
import { forgeBlocks } from './forged-blocks.ts';
import { TEST_SETTINGS } from './settings.ts';

/** The behaviour of a scripted peer. All except `honest`, `slow`, `pruned` and `away` lie or stay silent. */
export type Behaviour =
  | 'honest'
  /** A hundredth of the speed. */
  | 'slow'
  /** Responds to about half of the requests and lets the others time out. */
  | 'moody'
  /** Is connected but never responds. */
  | 'stalls'
  | 'away'
  /** Below its snapshot, has only the headers that change the validator set. */
  | 'pruned'
  /** Has nothing below its snapshot. */
  | 'restored'
  /** Started from its snapshot, and has the headers that change the validator set. */
  | 'joined'
  /** Serves certificates with invalid signatures. */
  | 'forges certificates'
  /** Serves false blocks with the certificates of the decided ones. */
  | 'forges blocks'
  /** Replaces one block in the middle of each response with a well-formed one that nobody decided. */
  | 'breaks the chain'
  /** Serves valid blocks, but only the last of each response has a valid certificate. */
  | 'forges inner certificates'
  /** Serves a valid block of the wrong height. */
  | 'shifts blocks'
  | 'serves garbage'
  /** Claims a million heights, and has none of them. */
  | 'boasts'
  /** Claims and serves nothing above height 0. */
  | 'empty'
  /** Claims a million heights and a snapshot. Has no decided block, and forges later ones with its own validators. */
  | 'plants'
  /** Has valid blocks and no snapshot. */
  | 'plain'
  /** The only peer with a snapshot. Its rows are false, and each arrives just before the timeout. */
  | 'drips'
  /**
   * Claims an endless chain and a snapshot. Sends each header just before the timeout, with a different validator set.
   */
  | 'drips headers'
  /** Claims a single block at height one million, and its snapshot. Has neither. */
  | 'claims a summit'
  /** Serves valid blocks, but snapshots and headers of another chain. */
  | 'forges snapshots'
  /** Serves the right chunks under a manifest with an invalid certificate. Everything else is valid. */
  | 'forges seals'
  /** Serves a manifest for the right header, with rows that do not produce its state. */
  | 'forges rows';

/** Protobuf field 31 with the value 1. */
const UNKNOWN_FIELD = [0xf8, 0x01, 0x01];

export interface ScriptedPeer {
  readonly address: Uint8Array;
  readonly behaviour: Behaviour;
  /** It withholds the list of validator set changes, so the node must search for them. */
  readonly withholdsList?: boolean;
}

export interface WorldOptions {
  readonly chain: Chain;
  readonly peers: readonly ScriptedPeer[];
  readonly self: Uint8Array;
  /** The node's initial height. */
  readonly from?: bigint;
  readonly snapshotThresholdBlocks?: number;
  /** Height of the peers' snapshot, or 0 for none. */
  readonly snapshotAt?: bigint;
  /** The number of chunks in a false snapshot. */
  readonly snapshotChunks?: number;
  /** From this height on, blocks have a field that the node does not know. */
  readonly upgradeAt?: bigint;
  readonly haltHeight?: number;
  readonly history?: Partial<HistoryPolicy>;
  /** The node's link. A request then takes two round trips more, and ranges of blocks queue for the bandwidth. */
  readonly link?: { readonly rttMs: number; readonly megabits: number };
}

interface Incoming {
  readonly manifest: SnapshotManifest;
  readonly bytes: Uint8Array;
  readonly chunks: Map<number, Uint8Array>;
}

const SHORT: readonly Behaviour[] = ['pruned', 'restored', 'joined'];
const LATENCY_MS = 5;
/** A peer's speed in bytes per ms. */
const SPEED = 1_000;
const EXECUTION_MS = 4;
const COMMIT_MS = 6;
/** As in persistence. */
const MAX_STAGED = 128n;
const CHANGES_PER_PAGE = 32;
const CLAIMED = 1_000_000n;
/** Bisecting to this height takes sixty requests. */
const ENDLESS = 2n ** 62n;
/** Behaviours that have none of what they claim. */
const EMPTY_HANDED: readonly Behaviour[] = ['boasts', 'empty', 'claims a summit'];

/** One syncing core and scripted peers in virtual time. The core's commits are compared with the chain. */
export class SyncWorld {
  /** How far the core's clock was advanced. */
  aheadMs = 0;
  readonly chain: Chain;
  readonly state: State;
  readonly events: CoreEvent[] = [];
  readonly accused = new Set<string>();
  readonly requests = new Map<string, number>();
  /** Commits that differ from the chain, and any other violations. */
  readonly wrong: string[] = [];
  height: bigint;
  peakWindow = 0;
  peakOfPeer = 0;
  restores = 0;
  commits = 0;
  /** The number of blocks in each run. */
  readonly runs: number[] = [];
  /** Certificates whose signatures were checked. */
  verifications = 0;
  /** The first block that `pruned` peers have. It is their snapshot's unless a test raises it. */
  earliest: bigint;
  /** Requests for blocks that the peer had pruned. */
  prunedRequests = 0;
  /** The heights of the validator set changes that were handed to persistence. */
  storedChanges: bigint[] = [];
  /** Alters or delays the responses of all peers. */
  distort: ((request: PeerRequest, response: Input) => { response: Input; extraMs: number }) | null = null;
  #drips = 0;
  #linkBusyUntilMs = 0;
  readonly #options: WorldOptions;
  readonly #peers: ScriptedPeer[] = [];
  readonly #clock = new VirtualClock(START_MS);
  readonly #staged = new Map<string, bigint>();
  readonly #snapshots: { good: ChainSnapshot; false: ChainSnapshot; forged: Uint8Array } | null;
  #incoming: Incoming | null = null;
  /** What persistence stored before its restart. */
  #kept: Incoming | null = null;

  constructor(options: WorldOptions) {
    this.#options = options;
    const { chain, self, snapshotAt = 0n, snapshotChunks } = options;
    this.chain = chain;
    this.height = options.from ?? 0n;
    this.earliest = snapshotAt;
    this.#snapshots =
      snapshotAt > 0n
        ? {
            good: chain.snapshot(snapshotAt),
            false: chain.snapshot(snapshotAt, 1, snapshotChunks),
            forged: chain.snapshot(snapshotAt, 0, snapshotChunks, true).manifest,
          }
        : null;
    const settings = {
      networkId: NETWORK,
      self,
      ...TEST_SETTINGS,
      snapshotThresholdBlocks: options.snapshotThresholdBlocks ?? 0,
      haltHeight: options.haltHeight,
      history: { ...TEST_SETTINGS.history, ...options.history },
    };
    const verifyQc: Rules['verifyQc'] = (qc, set) => {
      this.verifications++;
      verifyModelQc(qc, set);
    };
    const rules = { ...hotpokt, verifyQc };
    const tip = chain.tip(this.height);
    const begun = begin({ settings, rules, tip, record: UNSIGNED_STATE, manual: false, mempool: 0 }, this.nowMs);
    this.state = begun.state;
    this.#perform(begun.effects);
    this.join(options.peers);
  }

  get nowMs(): number {
    return this.#clock.now();
  }

  /** All requests to peers so far. */
  get totalRequests(): number {
    return [...this.requests.values()].reduce((sum, count) => sum + count, 0);
  }

  input(input: Input) {
    this.#perform(checkedStep(this.state, input, this.nowMs + this.aheadMs));
    const { window, peers } = this.state.sync;
    this.peakWindow = Math.max(this.peakWindow, window.size);
    this.peakOfPeer = Math.max(this.peakOfPeer, ...[...peers.values()].map((peer) => peer.inFlight));
  }

  /** More peers connect. */
  join(peers: readonly ScriptedPeer[]) {
    this.#peers.push(...peers);
    this.input({ kind: 'peers', addresses: this.#peers.map(({ address }) => address) });
  }

  after(delayMs: number, run: () => void) {
    this.#clock.after(delayMs, run);
  }

  /** Runs until `done` is true. Returns false on timeout. */
  run(durationMs: number, done: () => boolean = () => false): boolean {
    const endMs = this.nowMs + durationMs;
    while (!done()) {
      if ((this.#clock.next() ?? Number.POSITIVE_INFINITY) > endMs) {
        this.#clock.moveTo(endMs);
        return false;
      }
      this.#clock.step();
    }
    return true;
  }

  /** Runs until the node is at the chain's tip, and asserts that it committed nothing wrong. */
  catchUp(withinMs = 600_000): this {
    const isDone = this.run(withinMs, () => this.height === this.chain.height);
    assert.deepEqual(this.wrong, []);
    assert.ok(isDone, `at ${this.height} of ${this.chain.height}`);
    return this;
  }

  /** Restarts persistence, which forgets any restore in progress. */
  restartPersistence() {
    this.#staged.clear();
    this.#kept = this.#incoming;
    this.#incoming = null;
    this.input({ kind: 'rebound' });
  }

  badPeers(): Set<string> {
    return new Set(eventsOf(this, 'badPeer').map(({ address }) => address));
  }

  phases(): string[] {
    return eventsOf(this, 'phase').map(({ to }) => to);
  }

  #perform(effects: readonly Effect[]) {
    for (const effect of effects) this.#do(effect);
  }

  #do(effect: Effect) {
    if (effect.kind === 'event') this.events.push(effect.event);
    else if (effect.kind === 'accuse') this.accused.add(toHex(effect.address));
    else if (effect.kind === 'fatal') this.wrong.push(`${effect.code}: ${effect.message}`);
    else if (effect.kind === 'ask') this.#ask(effect.id, effect.ask);
    else if (effect.kind === 'setTimer') {
      const { timer, token } = effect;
      this.after(effect.delayMs, () => this.input({ kind: 'timer', timer, token }));
    }
  }

  #ask(id: number, ask: CoreRequest) {
    const answer = (delayMs: number, input: () => Input) =>
      this.after(delayMs, () => {
        if (isRequestPending(this.state, id)) this.input(input());
        else input();
      });
    switch (ask.kind) {
      case 'execute':
        return answer(EXECUTION_MS, () => this.#execute(id, ask.block));
      case 'executeRun':
        this.runs.push(ask.blocks.length);
        return answer(EXECUTION_MS * ask.blocks.length, () => this.#executeRun(id, ask.blocks));
      case 'commit':
        return answer(COMMIT_MS, () => this.#commit(id, ask.blockHash, ask.commitQc));
      case 'load':
        return answer(1, () => ({ kind: 'block', id, block: null }));
      case 'tip':
        return answer(1, () => ({ kind: 'tip', id, tip: this.chain.tip(this.height) }));
      case 'restoreChanges':
      case 'restoreBegin':
      case 'restoreChunk':
      case 'restoreEnd':
        return answer(2, () => this.#restore(id, ask));
      case 'sign':
      case 'save':
      case 'prove':
      case 'propose':
        return answer(1, () => failure(id, 'UNUSED'));
      default:
        return this.#fetch(id, ask);
    }
  }

  #executeRun(id: number, blocks: readonly RunBlock[]): Input {
    const sets = new Set(blocks.map(({ bytes }) => toHex(decodeBlock(bytes).header.valSetHash)));
    if (sets.size > 1) this.wrong.push('a run has several validator sets');
    const failed = blocks.findIndex(({ bytes }) => this.#execute(id, bytes).kind === 'failed');
    return { kind: 'executedRun', id, count: failed < 0 ? blocks.length : failed };
  }

  #execute(id: number, block: Uint8Array): Input {
    const { header } = decodeBlock(block);
    const { height } = header;
    const staged = this.#staged.get(toHex(header.parentHash));
    const parent = this.chain.tip(this.height);
    if (!equalBytes(parent.blockHash, header.parentHash) && staged === undefined) return failure(id, 'PARENT_UNKNOWN');
    if (height > (this.#options.haltHeight ?? height)) return failure(id, 'HALT_HEIGHT_REACHED');
    if (height > this.height + MAX_STAGED) this.wrong.push(`staged ${height} on ${this.height}`);
    const hash = blockHash(header);
    if (!equalBytes(hash, this.chain.at(height)?.hash ?? new Uint8Array())) {
      this.wrong.push(`executed another block of height ${height}`);
    }
    this.#staged.set(toHex(hash), height);
    return { kind: 'executed', id };
  }

  #commit(id: number, hash: Uint8Array, commitQc: Uint8Array): Input {
    const height = this.#staged.get(toHex(hash));
    if (height === this.height && equalBytes(hash, this.chain.tip(height).blockHash)) {
      return { kind: 'committed', id, validators: this.chain.tip(this.height).validators };
    }
    if (height === undefined) return failure(id, 'BLOCK_NOT_STAGED');
    if (height <= this.height) this.wrong.push(`committed ${height} on ${this.height}`);
    if (!equalBytes(commitQc, this.chain.at(height)!.commitQc)) this.wrong.push(`stored a false QC of ${height}`);
    this.commits++;
    this.height = height;
    return { kind: 'committed', id, validators: this.chain.tip(height).validators };
  }

  #restore(id: number, ask: Extract<CoreRequest, { kind: `restore${string}` }>): Input {
    if (ask.kind === 'restoreChanges') {
      const heights = ask.changes.map(({ header }) => decodeHeader(header).height);
      this.storedChanges = [...this.storedChanges.filter((height) => height <= ask.after), ...heights];
      return { kind: 'stored', id };
    }
    if (ask.kind === 'restoreBegin') {
      const manifest = decodeSnapshotManifest(ask.manifest);
      this.#incoming ??= this.#kept;
      if (!this.#incoming || !equalBytes(this.#incoming.bytes, ask.manifest)) {
        this.#incoming = { manifest, bytes: ask.manifest, chunks: new Map() };
      }
      const { chunks } = this.#incoming;
      return { kind: 'missing', id, missing: [...manifest.chunks.keys()].filter((index) => !chunks.has(index)) };
    }
    if (!this.#incoming) return failure(id, 'SNAPSHOT_NOT_BEGUN');
    const { manifest, bytes, chunks } = this.#incoming;
    if (ask.kind === 'restoreChunk') {
      const info = manifest.chunks[ask.index];
      if (!info || !isSnapshotChunk(info, ask.chunk)) return failure(id, 'SNAPSHOT_CHUNK_MISMATCH');
      chunks.set(ask.index, ask.chunk);
      return { kind: 'stored', id };
    }
    this.#incoming = null;
    if (chunks.size !== manifest.chunks.length) return failure(id, 'SNAPSHOT_INCOMPLETE');
    const good = this.#snapshots?.good.manifest;
    if (!good || !equalBytes(sha256(good), sha256(bytes))) return failure(id, 'STATE_HASH_MISMATCH');
    this.restores++;
    this.height = manifest.header.height;
    return { kind: 'tip', id, tip: this.chain.tip(this.height) };
  }

  #fetch(id: number, ask: PeerRequest) {
    const peer = this.#peers.find(({ address }) => equalBytes(address, ask.from));
    const timeoutMs = 'timeoutMs' in ask ? ask.timeoutMs : 5_000;
    const fail = (delayMs: number, code: string) => this.after(delayMs, () => this.input(failure(id, code)));
    if (!peer || peer.behaviour === 'away') return fail(1, 'PEER_UNREACHABLE');
    const asked = (this.requests.get(toHex(ask.from)) ?? 0) + 1;
    this.requests.set(toHex(ask.from), asked);
    const isMute = peer.behaviour === 'stalls' && ask.kind !== 'fetchMetadata';
    if (isMute || (peer.behaviour === 'moody' && asked % 2 === 0)) return fail(timeoutMs, 'DEADLINE_EXCEEDED');
    const isWithheld = peer.withholdsList && ask.kind === 'fetchHeader' && ask.select === 'changes';
    const answer: Input | null = isWithheld
      ? { kind: 'headers', id, headers: [] }
      : this.#answer(id, ask, peer.behaviour);
    if (!answer) return fail(LATENCY_MS, 'PEER_UNREACHABLE');
    const speed = peer.behaviour === 'slow' ? SPEED / 100 : SPEED;
    const dripping = { drips: 'fetchChunk', 'drips headers': 'fetchHeader' } as Partial<Record<Behaviour, string>>;
    const drips = dripping[peer.behaviour] === ask.kind;
    const { response, extraMs } = this.distort?.(ask, answer) ?? { response: answer, extraMs: 0 };
    const delayMs = drips ? timeoutMs - 1 : LATENCY_MS + sizeOf(answer) / speed + extraMs;
    if (delayMs > timeoutMs) fail(timeoutMs, 'DEADLINE_EXCEEDED');
    else this.after(delayMs + this.#linkDelayMs(answer), () => this.input(response));
  }

  #linkDelayMs(answer: Input): number {
    const { link } = this.#options;
    if (!link || answer.kind !== 'blocks') return 2 * (link?.rttMs ?? 0);
    const startMs = Math.max(this.nowMs + 2 * link.rttMs, this.#linkBusyUntilMs);
    this.#linkBusyUntilMs = startMs + sizeOf(answer) / (125 * link.megabits);
    return this.#linkBusyUntilMs - this.nowMs;
  }

  #answer(id: number, ask: PeerRequest, behaviour: Behaviour): Input | null {
    const { chain } = this.#options;
    if (behaviour === 'drips headers') {
      // It reports busy instead of missing data, even before its last header, so it is never caught lying.
      if (ask.kind === 'fetchBlocks' && !chain.at(ask.height)) return null;
      if (ask.kind === 'fetchHeader' && ++this.#drips % 16 === 0) return null;
    }
    const isFalse = behaviour === 'forges rows' || behaviour === 'drips';
    const snapshot = isFalse ? this.#snapshots?.false : this.#snapshots?.good;
    switch (ask.kind) {
      case 'fetchMetadata':
        return { kind: 'metadata', id, metadata: this.#metadata(behaviour) };
      case 'fetchBlocks':
        return { kind: 'blocks', id, blocks: this.#blocks(ask.height, ask.count, behaviour) };
      case 'fetchHeader':
        return { kind: 'headers', id, headers: this.#headers(ask, behaviour) };
      case 'fetchManifest':
        if (behaviour === 'forges snapshots') return { kind: 'manifest', id, manifest: Uint8Array.of(1, 2, 3) };
        if (behaviour === 'forges seals') return { kind: 'manifest', id, manifest: this.#snapshots?.forged ?? null };
        return { kind: 'manifest', id, manifest: snapshot?.manifest ?? null };
      case 'fetchChunk':
        return { kind: 'chunk', id, chunk: snapshot?.chunks[ask.index] ?? null };
      default:
        return chain.height > 0n ? null : { kind: 'block', id, block: null };
    }
  }

  #metadata(behaviour: Behaviour) {
    const { chain, snapshotAt = 0n } = this.#options;
    const snapshots = snapshotAt > 0n && behaviour !== 'plain' ? [snapshotAt] : [];
    const tipHash = chain.tip().blockHash;
    if (behaviour === 'boasts' || behaviour === 'plants')
      return { minHeight: 1n, maxHeight: CLAIMED, tipHash, snapshots: [CLAIMED] };
    if (behaviour === 'claims a summit') {
      return { minHeight: CLAIMED, maxHeight: CLAIMED, tipHash, snapshots: [CLAIMED] };
    }
    if (behaviour === 'drips headers') return { minHeight: 1n, maxHeight: ENDLESS, tipHash, snapshots: [ENDLESS] };
    if (behaviour === 'empty') return { minHeight: 1n, maxHeight: 0n, tipHash, snapshots: [] };
    if (behaviour === 'joined') return { minHeight: snapshotAt + 1n, maxHeight: chain.height, tipHash, snapshots };
    const minHeight = SHORT.includes(behaviour) ? this.earliest : 1n;
    return { minHeight, maxHeight: chain.height, tipHash, snapshots };
  }

  #blocks(from: bigint, count: number, behaviour: Behaviour) {
    const { chain } = this.#options;
    if (EMPTY_HANDED.includes(behaviour)) return [];
    if (SHORT.includes(behaviour) && from < this.earliest) {
      this.prunedRequests++;
      return [];
    }
    if (behaviour === 'plants') {
      const { bytes: block, commitQc } = chain.at(chain.height)!;
      return from > chain.height + 1n ? forgeBlocks({ block, commitQc }, from, count) : [];
    }
    const found = [];
    for (let height = from; height < from + BigInt(count); height++) {
      const shifted = behaviour === 'shifts blocks' ? chain.at(height + 1n) : undefined;
      const block = shifted ?? chain.at(height);
      if (!block) break;
      if (height >= (this.#options.upgradeAt ?? height + 1n)) {
        found.push({ block: Uint8Array.of(...block.bytes, ...UNKNOWN_FIELD), commitQc: block.commitQc });
      } else if (behaviour === 'breaks the chain' && found.length === count >> 1) {
        const header = { ...block.header, timestamp_ms: block.header.timestamp_ms + 1n };
        const commitQc = commitQcOf(block.voters, height, blockHash(header), true);
        found.push({ block: encodeBlock({ ...decodeBlock(block.bytes), header }), commitQc });
      } else if (
        behaviour === 'forges certificates' ||
        (behaviour === 'forges inner certificates' && found.length < count - 1)
      ) {
        found.push({ block: block.bytes, commitQc: commitQcOf(block.voters, height, block.hash, true) });
      } else if (behaviour === 'forges blocks') {
        found.push({ block: chain.at((height % chain.height) + 1n)!.bytes, commitQc: block.commitQc });
      } else if (behaviour === 'serves garbage') {
        found.push({ block: Uint8Array.of(1, 2, 3), commitQc: Uint8Array.of(4) });
      } else found.push({ block: block.bytes, commitQc: block.commitQc });
    }
    return found;
  }

  #headers({ height, select }: HeaderQuery, behaviour: Behaviour): SyncedHeader[] {
    const { chain, snapshotAt = 0n } = this.#options;
    if (select === 'changes') {
      const first = behaviour === 'restored' && height < snapshotAt ? snapshotAt : height;
      const changes = chain.blocks.filter(({ header }) => header.height >= first && changesValidators(header));
      if (behaviour === 'drips headers' || EMPTY_HANDED.includes(behaviour)) return [];
      return changes
        .slice(0, CHANGES_PER_PAGE)
        .flatMap(({ header }) =>
          SHORT.includes(behaviour)
            ? chain.shown(header.height)!
            : this.#headers({ height: header.height, select: 'exact' }, behaviour),
        );
    }
    if (SHORT.includes(behaviour) && height < snapshotAt) {
      let kept = behaviour === 'restored' ? snapshotAt - 1n : height;
      while (kept < snapshotAt - 1n && chain.shown(kept)!.validators.length === 0) kept++;
      return select === 'next' || kept === height ? [chain.shown(kept)!] : [];
    }
    if (behaviour === 'drips headers') {
      const { header } = decodeBlock(this.chain.at(1n)!.bytes);
      const foreign = encodeHeader({ ...header, height, valSetHash: new Uint8Array(32).fill(7) });
      return [{ header: foreign, commitQc: new Uint8Array(), validators: new Uint8Array() }];
    }
    const shown = this.chain.shown(height);
    if (!shown || EMPTY_HANDED.includes(behaviour)) return [];
    const isLie = behaviour === 'forges snapshots' || behaviour === 'serves garbage';
    if (!isLie) return [shown];
    const block = this.chain.at(height)!;
    return [{ ...shown, commitQc: commitQcOf(block.voters, height, block.hash, true) }];
  }
}

function failure(id: number, code: string): Input {
  return { kind: 'failed', id, code, message: '' };
}

function sizeOf(answer: Input): number {
  if (answer.kind === 'blocks') return answer.blocks.reduce((sum, one) => sum + one.block.length, 0);
  return 500;
}
