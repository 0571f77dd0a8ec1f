import type { Effect } from '#actors/pocket/consensus/core/effect.ts';
import { TEST_SETTINGS } from '#actors/pocket/consensus/testing/settings.ts';
import { MIN_OFFERED_BYTES, OFFER_BYTES } from '#actors/pocket/p2p/core/offers.ts';
import { DISTANT_MS } from '#actors/pocket/p2p/protocol.ts';
import type { SignRequest } from '#actors/pocket/signer/protocol.ts';
import { type ConsensusMessage, consensusSignBytes, type SignedView } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { InvariantError } from '#runtime/errors.ts';
import { seededRandom } from '#runtime/random.ts';
import { memoize } from '../../kit/memoize.ts';
import { RandomSource } from '../../kit/random-source.ts';
import { Timeline } from '../../kit/timeline.ts';
import { type CastVote, InvariantChecker, type LedView, Violation } from '../invariants.ts';
import { HeaderRules } from '../node/header-rules.ts';
import { authenticator, encodedSize, type Keys, rulesWith } from '../node/keys.ts';
import {
  type NodeEnvironment,
  type NodeOptions,
  type SimulatedMessage,
  SimulatedNode,
  type SyncExchange,
} from '../node/node.ts';
import { DEFAULT_PROTOCOL, type Protocol } from '../node/protocol.ts';
import { safeSigner } from '../node/signer.ts';
import { announceBlock } from './announcements.ts';
import type { BatchGossip } from './batch-gossip.ts';
import { Mempools } from './mempools.ts';
import { Mesh } from './mesh.ts';
import { Network } from './network.ts';
import type { WorldSettings } from './settings.ts';
import { exchangeSync } from './sync-exchange.ts';
import { Trace } from './trace.ts';

const PADDING_TRANSACTION_BYTES = 1_000;

/** Virtual time, the network, its nodes and the invariant checker. A seed determines the whole run. */
export class World implements NodeEnvironment {
  readonly keys: Keys;
  readonly settings: WorldSettings;
  readonly headers: HeaderRules;
  readonly random: RandomSource;
  readonly network: Network;
  readonly mesh: Mesh;
  readonly checker: InvariantChecker;
  readonly isAuthentic: NodeEnvironment['isAuthentic'];
  readonly mempools: Mempools;
  readonly trace = new Trace();
  readonly nodes: SimulatedNode[] = [];
  /** Inputs that the cores processed. */
  steps = 0;
  /** Consensus messages that were sent, counted once for each receiver. */
  readonly sent = { messages: 0, bytes: 0 };
  /** The probability that a twin misses a message sent to its key. */
  twinLoss = 0.4;
  /** Decides whether an effect happens; a test may crash nodes in it. */
  intercept: (node: SimulatedNode, effect: Effect) => boolean = () => true;
  /** Filters the messages that a node sends, before they reach the network. */
  filterSent = (_node: SimulatedNode, outbound: readonly SimulatedMessage[]) => outbound;
  readonly #timeline = new Timeline();
  /** The streams that have carried each proposal's block. */
  readonly #blockStreams = memoize((_: ConsensusMessage) => new Set<string>());
  readonly #receiversOf = memoize((address: Uint8Array) => this.nodesOf(address));
  /** What the next proposer puts into its block. */
  readonly pool: Uint8Array[] = [];
  /** Bytes that every proposer adds to its block. */
  paddingBytes = 0;
  /** With it, proposals travel by reference to its batches. Set it before the nodes start. */
  gossip: BatchGossip | null = null;
  #transactions = 0;

  constructor(keys: Keys, seed: number, settings: Partial<WorldSettings> = {}, given: Partial<Protocol> = {}) {
    const protocol = { ...DEFAULT_PROTOCOL, ...given };
    this.keys = keys;
    this.random = new RandomSource(seededRandom(BigInt(seed)));
    this.network = new Network(this.#timeline, this.random);
    this.mesh = new Mesh(this.network);
    this.mempools = new Mempools(this.#timeline, this.nodes);
    this.checker = new InvariantChecker(keys.validators);
    this.isAuthentic = authenticator(keys);
    this.headers = new HeaderRules(protocol, keys);
    this.settings = { ...TEST_SETTINGS, beaconFrom: hasRule(protocol.version, 'beacon') ? 1n : null, ...settings };
  }

  get nowMs(): number {
    return this.#timeline.nowMs;
  }

  get errorRate(): number {
    return this.network.conditions.errorRate;
  }

  get honest(): SimulatedNode[] {
    return this.nodes.filter(({ options }) => !options.liar);
  }

  /** The nodes that have this key. */
  nodesOf(address: Uint8Array): SimulatedNode[] {
    return this.nodes.filter(({ options }) => equalBytes(options.address, address));
  }

  /**
   * Adds a node, by default an honest one. Call before the first message. Nodes are named by address: a to z, then n27
   * and up. A twin of b is b'.
   */
  add(given: Partial<NodeOptions> & Pick<NodeOptions, 'address'>): SimulatedNode {
    const { address, rules = rulesWith(this.keys), signer = safeSigner(rules) } = given;
    const options = { liar: false, skewMs: 0, manual: false, ...given, rules, signer };
    const index = this.keys.all.findIndex((one) => equalBytes(one.address, address));
    const name = ('abcdefghijklmnopqrstuvwxyz'[index] ?? `n${index + 1}`) + "'".repeat(this.nodesOf(address).length);
    const node = new SimulatedNode(this, options, this.nodes.length, name);
    this.nodes.push(node);
    return node;
  }

  /** Adds a node for each genesis validator. */
  addValidators(optionsOf: (index: number) => Partial<NodeOptions> = () => ({})): this {
    for (const [at, { address }] of this.keys.validators.list.entries()) this.add({ address, ...optionsOf(at) });
    return this;
  }

  start(): this {
    for (const node of this.nodes) node.start();
    return this;
  }

  after(delayMs: number, run: () => void) {
    this.#timeline.after(delayMs, run);
  }

  /**
   * Runs until the time is over or `done`; false if the time was over first.
   * @throws Violation: of an invariant, or because a core threw
   */
  run(durationMs: number, done?: () => boolean): boolean {
    try {
      return this.#timeline.run(durationMs, done);
    } catch (error) {
      if (error instanceof Violation) throw error;
      const kind = error instanceof InvariantError ? 'assertion' : 'crash';
      throw new Violation(kind, error instanceof Error ? error.message : String(error), { cause: error });
    }
  }

  /** Partitions these nodes from the others. */
  isolate(...nodes: SimulatedNode[]) {
    this.network.split(this.nodes, (node) => (nodes.includes(this.nodes[node.index]!) ? 1 : 0));
  }

  post(from: SimulatedNode, outbound: readonly SimulatedMessage[]) {
    const sent = this.filterSent(from, outbound);
    const proposals = new Map<ConsensusMessage, SimulatedNode[]>();
    for (const { to: address, message } of sent) {
      const receivers = this.#receiversOf(address);
      const near = receivers.filter((to) => this.network.areConnected(from, to));
      for (const to of near) {
        if (to === from || (receivers.length > 1 && this.random.happens(this.twinLoss))) continue;
        if (this.gossip && message.block) proposals.set(message, [...(proposals.get(message) ?? []), to]);
        else this.#carry(from, to, message);
      }
      if (near.length > 0) continue;
      const isRecipient = (one: SimulatedNode) =>
        sent.some((outgoing) => outgoing.message === message && equalBytes(outgoing.to, one.options.address));
      for (const forwarder of this.mesh.forwardersTo(from, address))
        if (!isRecipient(forwarder)) this.#carry(from, forwarder, message);
    }
    for (const [message, receivers] of proposals) {
      for (const to of this.gossip!.links.send(from, receivers, message)) this.#carry(from, to, message);
      for (const to of receivers) this.#hasCarriedBlock(from, to, message);
    }
  }

  forward(by: SimulatedNode, message: ConsensusMessage, from: Uint8Array) {
    for (const to of this.mesh.wanting(by, message.address, from)) this.#carry(by, to, message);
  }

  #carry(from: SimulatedNode, to: SimulatedNode, message: ConsensusMessage) {
    const bytes = this.#hasCarriedBlock(from, to, message) ? OFFER_BYTES : encodedSize(message);
    this.transmit(from, to, message, bytes, () => {
      if (this.gossip) this.gossip.links.receive(from, to, message);
      else to.receive(message, from.options.address);
    });
  }

  /** Sends this many bytes on behalf of a message, if any, with all the faults of the network. */
  transmit(
    from: SimulatedNode,
    to: SimulatedNode,
    message: ConsensusMessage | null,
    bytes: number,
    deliver: () => void,
  ) {
    this.sent.messages++;
    this.sent.bytes += bytes;
    this.network.carry(from, to, message, deliver, bytes);
  }

  /** p2p sends a block once on a stream, and repeats it by its hash. Records this copy. */
  #hasCarriedBlock(from: SimulatedNode, to: SimulatedNode, message: ConsensusMessage): boolean {
    if (!message.block || message.block.length < MIN_OFFERED_BYTES) return false;
    const streams = this.#blockStreams(message);
    const stream = `${from.index} ${from.crashes} ${to.index} ${to.crashes}`;
    const hasCarried = streams.has(stream);
    streams.add(stream);
    return hasCarried;
  }

  sign(node: SimulatedNode, view: SignedView): Uint8Array {
    const { address } = node.options;
    const signature = this.keys.sign(address, consensusSignBytes(view));
    this.checker.made(address, view, signature);
    return signature;
  }

  transactions(leader: SimulatedNode): Uint8Array[] {
    const own = Array.from({ length: this.random.between(0, 3) }, () => {
      const number = this.#transactions++;
      return Uint8Array.of(0, number >> 16, (number >> 8) & 255, number & 255);
    });
    const padding = Array.from(
      { length: Math.ceil(this.paddingBytes / PADDING_TRANSACTION_BYTES) },
      () => new Uint8Array(PADDING_TRANSACTION_BYTES),
    );
    return [...this.pool.splice(0), ...own, ...(this.gossip?.takeFor(leader) ?? []), ...padding];
  }

  built(node: SimulatedNode, block: Uint8Array) {
    this.gossip?.links.preview(node, block);
  }

  executing(node: SimulatedNode, block: Uint8Array) {
    this.checker.executing(node, block);
    this.gossip?.links.onExecute(node, block);
  }

  executingRun(node: SimulatedNode, blocks: readonly Uint8Array[]) {
    for (const block of blocks) this.checker.executing(node, block);
  }

  fetch(from: SimulatedNode, exchange: SyncExchange) {
    const peers = this.#receiversOf(exchange.request.from);
    const server = peers.find((node) => node.up && this.network.areConnected(from, node));
    exchangeSync(this, from, server, exchange);
  }

  started(node: SimulatedNode) {
    this.mesh.introduce(node);
    this.mempools.onStarted(node);
    this.gossip?.links.restart(node);
    if (!this.network.wideArea) return;
    const isDistant = (other: SimulatedNode): boolean =>
      other !== node && this.network.areConnected(node, other) && this.areDistant(node, other);
    node.input({ kind: 'distant', addresses: this.nodes.filter(isDistant).map(({ options }) => options.address) });
  }

  /** In this world, links outlast a crash. */
  stopped(_node: SimulatedNode) {}

  /** In this world, nobody asks which validators are reachable. */
  forwarded(_node: SimulatedNode, _author: Uint8Array) {}

  areDistant(one: SimulatedNode, other: SimulatedNode): boolean {
    return 2 * (this.network.wideArea?.link(one.index, other.index).delayMs ?? 0) > DISTANT_MS;
  }

  released(node: SimulatedNode, request: SignRequest) {
    this.checker.released(node, request);
  }

  cast(node: SimulatedNode, vote: CastVote) {
    this.checker.cast(node, vote);
  }

  entered(node: SimulatedNode, view: LedView) {
    this.checker.entered(node, view);
  }

  committed(node: SimulatedNode, height: number) {
    this.trace.note(this.nowMs, node.name, `commits height ${height}`);
    this.checker.committed(node, height);
    this.mempools.onCommitted(node, height);
    this.gossip?.links.onCommitted(node, node.disk.committed[height - 1]!.hash);
    announceBlock(this, node, BigInt(height));
  }

  stepped(node: SimulatedNode, what: string, message: ConsensusMessage | null) {
    this.steps++;
    this.trace.note(this.nowMs, node.name, what, message);
  }
}
