import { Reachability } from '#actors/pocket/consensus/shell/reachability.ts';
import { selectForwarders, selectSubscribers } from '#actors/pocket/p2p/core/forwarders.ts';
import { deriveName } from '#actors/pocket/p2p/core/sentries/roles.ts';
import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { hexOf, memoize } from '../../kit/memoize.ts';
import type { WideAreaProfile } from '../../kit/wide-area.ts';
import { encodedSize, keyIndexOf, modelKeys } from '../node/keys.ts';
import { MemoryJournal } from '../node/memory-journal.ts';
import type { SimulatedMessage, SimulatedNode, SyncExchange } from '../node/node.ts';
import type { Protocol } from '../node/protocol.ts';
import type { WorldSettings } from '../world/settings.ts';
import { World } from '../world/world.ts';
import { dial } from './dialling.ts';
import { Host } from './host.ts';
import type { Layout } from './layout.ts';
import { ReferenceCounter } from './reference-counter.ts';

/** The time until the peers of a node notice that it has started or stopped. */
const SETTLE_MS = 100;
/** Only the first validators keep a journal, because saving a state costs more CPU than the rest of a height. */
const JOURNALS = 2;

/** A world in which consensus messages take the routes of p2p: the mesh, sentries and forwarders. */
export class TopologyWorld extends World {
  /** In the order of the layout's sites, like `nodes`. */
  readonly hosts: readonly Host[];
  readonly validators: readonly Host[];
  readonly journals = Array.from({ length: JOURNALS }, () => new MemoryJournal());
  readonly references = new ReferenceCounter(this);
  /** Messages counted once for each validator that their author addressed, and sync requests. */
  readonly counts = { addressed: 0, requests: 0 };
  /** When the chain last grew. */
  blockMs = this.nowMs;
  readonly layout: Layout;
  /** The name by which a hidden validator knows the pair of a sentry and that sentry's peer. */
  readonly #routeOf = memoize((sentry: Host) =>
    memoize((peer: Host) => fromHex(deriveName(`${sentry.address} ${peer.address}`))),
  );
  #isSettling = false;

  constructor(layout: Layout, seed: number, settings: Partial<WorldSettings> = {}, protocol: Partial<Protocol> = {}) {
    const { stakes, sites } = layout;
    const membership = { waiting: sites.length - stakes.length, powerOf: (index: number) => stakes[index] ?? 0n };
    super(modelKeys(stakes.length, membership), seed, settings, protocol);
    this.layout = layout;
    const clock = { monotonicNs: () => BigInt(this.nowMs) * 1_000_000n };
    this.hosts = sites.map(({ role }, index) => {
      const { address } = this.keys.all.find((one) => keyIndexOf(one) === index)!;
      const journal = index < stakes.length && this.journals[index];
      const node = this.add({ address, ...(journal && { journal: () => journal }) });
      return new Host(node, role, new Reachability(clock, this.settings.emptyBlockIntervalMs));
    });
    this.validators = this.hosts.slice(0, stakes.length);
    this.intercept = (node, effect) => {
      if (effect.kind === 'verified') this.references.onVerified(node, effect.certificate);
      return true;
    };
  }

  /** Opens the connections. A hidden validator is next to its sentries. @throws Violation */
  connect(seed: number, profile: WideAreaProfile): this {
    const links = dial(this.layout).map(([one, other]) => [this.hosts[one]!, this.hosts[other]!] as const);
    this.network.spread(seed, profile);
    this.network.connect(links.map(([one, other]) => [one.node, other.node]));
    for (const [one, other] of links) {
      one.links.push(other);
      other.links.push(one);
      if (one.role === 'hidden') this.network.wideArea?.colocate(one.node.index, other.node.index);
    }
    return this;
  }

  override started(node: SimulatedNode) {
    this.hosts[node.index]!.forgetReports();
    this.mempools.onStarted(node);
    this.#settle();
  }

  override stopped() {
    this.#settle();
  }

  override forwarded(node: SimulatedNode, author: Uint8Array) {
    this.hosts[node.index]!.reachability.onForwardedMessage(author);
  }

  override committed(node: SimulatedNode, height: number) {
    if (height > this.checker.height) this.blockMs = this.nowMs;
    super.committed(node, height);
  }

  override fetch(from: SimulatedNode, exchange: SyncExchange) {
    this.counts.requests++;
    super.fetch(from, exchange);
  }

  override post(from: SimulatedNode, outbound: readonly SimulatedMessage[]) {
    const sent = this.filterSent(from, outbound);
    const message = sent[0]?.message;
    if (!message) return;
    const author = this.hosts[from.index]!;
    const isBroadcast = sent.length === this.hosts.length - 1;
    const to = sent.map((one) => hexOf(one.to)).filter((address) => this.keys.validators.byAddress(address));
    this.counts.addressed += to.length;
    this.#throughOutlets(author, message, (outlet) => {
      if (isBroadcast) this.references.onBroadcast(from, message);
      for (const client of outlet.clients)
        if (to.includes(client.address)) this.#passOn(outlet, client, author, message);
      if (isBroadcast) return outlet.members;
      const remote = to.filter((address) => !outlet.validators.includes(address));
      return new Set(
        remote.flatMap((address) => outlet.routes.get(address) ?? selectForwarders(outlet.members, address, false)),
      );
    });
  }

  override forward(by: SimulatedNode, message: ConsensusMessage, from: Uint8Array) {
    this.#throughOutlets(this.hosts[by.index]!, message, (outlet) =>
      selectSubscribers(outlet.members, hexOf(message.address), hexOf(from)).filter(
        (peer) => outlet.node === by || this.#routeOf(outlet)(peer) !== from,
      ),
    );
  }

  #throughOutlets(host: Host, message: ConsensusMessage, receiversAt: (outlet: Host) => Iterable<Host>) {
    for (const outlet of host.outlets) {
      const send = () => {
        for (const to of receiversAt(outlet)) this.#hop(outlet, to, message, () => this.#arrive(outlet, to, message));
      };
      if (outlet === host) send();
      else this.#hop(host, outlet, message, send);
    }
  }

  #arrive(from: Host, at: Host, message: ConsensusMessage) {
    if (at.role === 'validator') at.node.receive(message, from.node.options.address);
    for (const client of at.clients) this.#passOn(at, client, from, message);
  }

  #passOn(sentry: Host, client: Host, from: Host, message: ConsensusMessage) {
    this.#hop(sentry, client, message, () => client.node.receive(message, this.#routeOf(sentry)(from)));
  }

  #hop(from: Host, to: Host, message: ConsensusMessage, arrive: () => void) {
    this.transmit(from.node, to.node, message, encodedSize(message), () => to.node.whenRunning(arrive));
  }

  #settle() {
    if (this.#isSettling) return;
    this.#isSettling = true;
    this.after(SETTLE_MS, () => {
      this.#isSettling = false;
      const current = this.validators.map(({ address }) => address);
      for (const host of this.hosts) host.updatePeers();
      for (const host of this.hosts) host.updateRoutes(current);
      for (const host of this.hosts) host.updateConsensus(current, (one, other) => this.areDistant(one, other));
    });
  }
}
