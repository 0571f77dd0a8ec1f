import { upcomingLeaders } from '#actors/pocket/consensus/core/voting/schedule.ts';
import { CompactProposals } from '#actors/pocket/p2p/core/compact/compact-proposals.ts';
import type { CompactOutcome } from '#actors/pocket/p2p/core/compact/host.ts';
import { decodePacket, type Preview } from '#actors/pocket/p2p/core/compact/packets.ts';
import { encodeDraft } from '#actors/pocket/utility/core/ledger/preview.ts';
import { locateBlock } from '#chain/blocks/block.ts';
import { type ConsensusMessage, encodeConsensusMessage } from '#chain/consensus/consensus.ts';
import type { ByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { MAX_BLOCK_BYTES } from '#chain/encoding/sizes.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { memoize } from '../../kit/memoize.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { falseDrafts } from '../byzantine/false-drafts.ts';
import { Violation } from '../invariants.ts';
import { encodedSize } from '../node/keys.ts';
import type { SimulatedNode } from '../node/node.ts';
import { PreviewLedger } from '../node/preview-ledger.ts';
import type { Network } from './network.ts';

/** The share of a Byzantine node's packets that it withholds, and of the others that it alters. */
const LIE_SHARE = 0.3;

const encoded = memoize(encodeConsensusMessage);
const idOf = memoize((message: ConsensusMessage) => toHex(sha256(encoded(message))));

/** The part of the world that gossip and compact proposals use. */
export interface GossipWorld {
  readonly nowMs: number;
  readonly nodes: readonly SimulatedNode[];
  readonly network: Network;
  after(delayMs: number, run: () => void): void;
  areDistant(one: SimulatedNode, other: SimulatedNode): boolean;
  transmit(
    from: SimulatedNode,
    to: SimulatedNode,
    message: ConsensusMessage | null,
    bytes: number,
    deliver: () => void,
  ): void;
}

/** Carries compact proposals and previews through p2p's real core. Peers are named by their indexes. */
export class CompactLinks {
  readonly outcomes: Record<CompactOutcome, number> = { sent: 0, known: 0, awaited: 0, requested: 0, dropped: 0 };
  readonly ledgers = new Map<SimulatedNode, PreviewLedger>();
  readonly #world: GossipWorld;
  readonly #random: RandomSource;
  readonly #cores = new Map<SimulatedNode, CompactProposals>();
  /** By id. */
  readonly #proposals = new Map<string, ConsensusMessage>();
  /** Compact proposals that a node has received from a peer, and not yet made a request for. */
  readonly #mayRequest = new Set<string>();
  /** The nodes and heights for which a leader's preview has arrived, and is not yet restored. */
  readonly #mayRestore = new Set<string>();

  constructor(world: GossipWorld, random: RandomSource) {
    this.#world = world;
    this.#random = random;
  }

  /** The node's p2p actor starts, without batches and without what it was sending or waiting for. */
  restart(node: SimulatedNode) {
    this.#cores.get(node)?.stop();
    this.#cores.set(node, this.#createCore(node));
    if (!this.ledgers.has(node)) this.ledgers.set(node, new PreviewLedger(node));
    for (const { receiver } of this.#cores.values()) receiver.onInterrupted(nameOf(node));
  }

  onBatch(node: SimulatedNode, source: SimulatedNode, batch: ByteList) {
    this.#cores.get(node)?.onBatch(nameOf(source), batch);
  }

  onCommitted(node: SimulatedNode, blockHash: Uint8Array) {
    this.#cores.get(node)?.store.onCommitted(blockHash);
    this.ledgers.get(node)?.onCommitted();
  }

  /** Previews a block of any size. */
  preview(from: SimulatedNode, bytes: Uint8Array) {
    if (!this.ledgers.has(from)) return;
    const peers = [...this.ledgers.keys()].filter((to) => to !== from && this.#world.network.areConnected(from, to));
    const block = locateBlock(bytes);
    const genuine = { height: block.header.height, draft: encodeDraft(block.header, block.transactions.bytes) };
    for (const { height, draft } of from.options.liar ? falseDrafts(block, this.#random) : [genuine]) {
      this.#cores.get(from)!.sender.preview(peers.map(nameOf), height, draft, Number.POSITIVE_INFINITY);
    }
  }

  /** A Byzantine node also previews the blocks of other leaders. */
  onExecute(node: SimulatedNode, block: Uint8Array) {
    this.ledgers.get(node)?.onExecute(block);
    if (node.options.liar) this.preview(node, block);
  }

  /** Sends a new proposal by reference. @returns the receivers that need the message whole */
  send(from: SimulatedNode, receivers: readonly SimulatedNode[], message: ConsensusMessage): readonly SimulatedNode[] {
    const core = this.#cores.get(from);
    if (!core || encodedSize(message) === 0 || this.#proposals.has(idOf(message))) return receivers;
    this.#proposals.set(idOf(message), message);
    const capable = receivers.filter((to) => this.#cores.has(to));
    const isSent = core.sender.send(capable.map(nameOf), encoded(message), Number.POSITIVE_INFINITY);
    return isSent ? receivers.filter((to) => !capable.includes(to)) : receivers;
  }

  /** Delivers a whole message. A repeated proposal stands for its offer and the pull. */
  receive(from: SimulatedNode, to: SimulatedNode, message: ConsensusMessage) {
    const deliver = () => to.receive(message, from.options.address);
    const receiver = this.#cores.get(to)?.receiver;
    if (!receiver || encodedSize(message) === 0) return deliver();
    if (message.block && receiver.isExpected(nameOf(from), idOf(message))) return;
    receiver.deliverInOrder(nameOf(from), deliver);
    if (message.block) receiver.onMessage(encoded(message));
  }

  #createCore(node: SimulatedNode): CompactProposals {
    const world = this.#world;
    const after = (delayMs: number, run: () => void) => {
      let isCancelled = false;
      world.after(delayMs, () => {
        if (!isCancelled && node.up) run();
      });
      return () => {
        isCancelled = true;
      };
    };
    return new CompactProposals({
      clock: { monotonicMs: () => world.nowMs, after },
      random: { fraction: () => node.index / world.nodes.length },
      isDistant: (peer) => world.areDistant(node, world.nodes[Number(peer)]!),
      send: (peer, packet) => this.#carry(node, world.nodes[Number(peer)]!, packet),
      sendThroughTree: () => false,
      deliver: (peer, proposal) => {
        const message = this.#proposals.get(toHex(sha256(proposal)));
        if (!message) throw new Violation('compact', `${node.name} restores a proposal that nobody has sent`);
        node.receive(message, world.nodes[Number(peer)]!.options.address);
      },
      deliverPreview: (height, draft) => {
        if (!this.#mayRestore.delete(`${node.index} ${height}`)) {
          throw new Violation('preview', `${node.name} restores a draft that no leader of height ${height} has sent`);
        }
        this.ledgers.get(node)!.receive(height, draft);
      },
      count: (outcome) => this.outcomes[outcome]++,
      evicted: () => undefined,
    });
  }

  #onPreview({ options: { address } }: SimulatedNode, to: SimulatedNode, preview: Preview) {
    if (!to.state) return;
    const leaders = upcomingLeaders(to.state);
    const leader = leaders[Number(preview.height - to.state.height)];
    if (leader && equalBytes(leader, address)) this.#mayRestore.add(`${to.index} ${preview.height}`);
    const { previews } = this.#cores.get(to)!;
    previews.onView(to.state.height, leaders);
    previews.onPreview(address, preview);
  }

  #carry(from: SimulatedNode, to: SimulatedNode, genuine: Uint8Array) {
    const lies = () => from.options.liar && this.#random.happens(LIE_SHARE);
    const packet = decodePacket(lies() ? withLastByteChanged(genuine) : genuine, MAX_BLOCK_BYTES);
    if (packet.kind === 'preview') {
      this.#world.transmit(from, to, null, genuine.length, () => this.#onPreview(from, to, packet));
      return;
    }
    const { kind, id } = packet;
    if (kind === 'missing' && !this.#mayRequest.delete(`${from.index} ${to.index} ${id}`)) {
      throw new Violation('compact', `${from.name} makes a second request for a proposal of ${to.name}`);
    }
    const message = this.#proposals.get(id);
    if (!message || lies()) return;
    this.#world.transmit(from, to, message, genuine.length, () => {
      if (kind === 'compact') this.#mayRequest.add(`${to.index} ${from.index} ${id}`);
      if (to.up) this.#cores.get(to)?.onPacket(nameOf(from), packet);
    });
  }
}

export function withLastByteChanged(bytes: Uint8Array): Uint8Array {
  return bytes.with(-1, bytes.at(-1)! ^ 1);
}

function nameOf({ index }: SimulatedNode): string {
  return String(index);
}
