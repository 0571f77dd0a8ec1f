import type { GossipSub } from '@libp2p/gossipsub';
import type { Connection, PeerId, Stream } from '@libp2p/interface';
import { type MemberTypes, privateMembers } from '#runtime/io/libp2p/private-members.ts';

interface GossipMessage {
  readonly topic: string;
  readonly data?: Uint8Array;
}
interface Rpc {
  messages: GossipMessage[];
  [rest: string]: unknown;
}
/** The parts of gossipsub that this file patches. Most are private, which is why the version is pinned. */
interface Internals {
  readonly streamsOutbound: ReadonlyMap<string, { readonly rawStream: Stream }>;
  /** Peers that get every message, whether or not they are in the mesh. */
  readonly direct: Set<string>;
  /** Messages of the last heartbeats. */
  readonly mcache: { getGossipIDs(topics: Set<string>): ReadonlyMap<string, Uint8Array[]> };
  createOutboundStream(peer: PeerId, connection: Connection): Promise<void>;
  /** Announces message ids to a peer at the next heartbeat. */
  pushGossip(id: string, have: { topicID: string; messageIDs: Uint8Array[] }): void;
  handleReceivedRpc(from: PeerId, rpc: Rpc): Promise<void>;
  sendRpc(id: string, rpc: Rpc): boolean;
  sendRpcInBatch(to: Set<string>, rpc: Rpc): void;
  selectPeersToForward(topic: string, source: string, except?: Set<string>): Set<string>;
  selectPeersToPublish(topic: string, isFlooded?: boolean): { tosend: Set<string> };
  publish(topic: string, data: Uint8Array, options: { floodPublish: boolean }): ReturnType<GossipSub['publish']>;
  getMeshPeers(topic: string): string[];
  /** Advertises message ids to some of the candidates. */
  doEmitGossip(topic: string, candidates: Set<string>, ids: Uint8Array[]): void;
  /** The subscribers of each topic. */
  readonly topics: ReadonlyMap<string, ReadonlySet<string>>;
}

const INTERNALS: MemberTypes<Internals> = {
  streamsOutbound: 'object',
  direct: 'object',
  mcache: 'object',
  createOutboundStream: 'function',
  pushGossip: 'function',
  handleReceivedRpc: 'function',
  sendRpc: 'function',
  sendRpcInBatch: 'function',
  selectPeersToForward: 'function',
  selectPeersToPublish: 'function',
  publish: 'function',
  getMeshPeers: 'function',
  doEmitGossip: 'function',
  topics: 'object',
};

/** The patches call this when the actor starts, so the other functions of this file need only a cast. */
function checkedInternals(pubsub: GossipSub): Internals {
  const internals = privateMembers<Internals>('gossipsub', pubsub, INTERNALS);
  privateMembers<Internals['mcache']>('gossipsub', internals.mcache, { getGossipIDs: 'function' });
  return internals;
}

/** Replaces gossipsub's choice of peers. */
export interface GossipRoutes {
  publish(subscribers: readonly string[]): readonly string[];
  /** @param neighbours the peers that gossipsub would forward to */
  forward(from: string, neighbours: readonly string[], subscribers: Iterable<string>): readonly string[];
  /** @param others the subscribers that are not neighbours */
  advertise(neighbours: readonly string[], others: Iterable<string>, subscribers: Iterable<string>): Audience;
}

/** Who gets an advertisement. */
export interface Audience {
  readonly certain: readonly string[];
  /** Gossipsub picks some of these at random. */
  readonly candidates: Iterable<string>;
}

export interface GossipLimits {
  /** Bytes queued per peer. At twice this amount gossipsub would reset the stream permanently. */
  readonly maxWaitingBytes: number;
  /** Whether the peer's rate limit allows this many more bytes. */
  admits(peerId: string, bytes: number, topic: string): boolean;
  /** Messages dropped because a peer's queue was full. */
  dropped(messages: number): void;
  /** Whether the peer is connected to the message's source, and so needs no copy from this node. */
  areConnected(peerId: string, source: string): boolean;
}

/** Starts or stops forwarding all gossip to a peer with no other source, which a full mesh would prune. */
export function setDirectPeer(pubsub: GossipSub, peerId: string, isDirect: boolean): void {
  const { direct } = pubsub as unknown as Internals;
  if (isDirect) direct.add(peerId);
  else direct.delete(peerId);
}

/**
 * Patches gossipsub in five ways. (1) A rate-limited message is dropped before it is marked as seen, so a copy from
 * another peer still counts. Dropping it in the topic validator would let a flood through one peer suppress the others.
 * (2) Requested messages are sent one by one, because a combined response could exceed the peer's limit and end the
 * stream. (3) Messages that do not fit in a slow peer's queue are dropped, and the stream stays open. (4) A message is
 * forwarded only to peers that are not connected to its source, so in a full mesh each peer gets one copy. It still
 * reaches everyone: if every possible forwarder left a node to its own source, the author would be connected to that
 * node. (5) The author may have no stream to that node yet, so a new stream is sent the recent message ids and the peer
 * requests what it lacks.
 */
export function limitGossipsub(
  pubsub: GossipSub,
  { maxWaitingBytes, admits, dropped, areConnected }: GossipLimits,
): void {
  const internals = checkedInternals(pubsub);
  const receive = internals.handleReceivedRpc.bind(pubsub);
  const send = internals.sendRpc.bind(pubsub);
  const sendToMany = internals.sendRpcInBatch.bind(pubsub);
  const isBehind = (id: string): boolean =>
    (internals.streamsOutbound.get(id)?.rawStream.writeBufferLength ?? 0) > maxWaitingBytes;

  const select = internals.selectPeersToForward.bind(pubsub);
  const open = internals.createOutboundStream.bind(pubsub);

  internals.createOutboundStream = async (peer, connection) => {
    const id = peer.toString();
    // Called once for each protocol version that the peer supports.
    if (internals.streamsOutbound.has(id)) return;
    await open(peer, connection);
    const stream = internals.streamsOutbound.get(id);
    if (stream === undefined) return;
    privateMembers<typeof stream>('gossipsub', stream, { rawStream: 'object' });
    const advertised = internals.mcache.getGossipIDs(new Set(pubsub.getTopics()));
    for (const [topicID, messageIDs] of advertised) internals.pushGossip(id, { topicID, messageIDs });
  };
  internals.selectPeersToForward = (topic, source, except) =>
    new Set([...select(topic, source, except)].filter((peerId) => !areConnected(peerId, source)));
  internals.handleReceivedRpc = (from, rpc) => {
    const peerId = from.toString();
    rpc.messages = rpc.messages.filter(({ data, topic }) => admits(peerId, data?.length ?? 0, topic));
    return receive(from, rpc);
  };
  internals.sendRpc = (id, rpc) => {
    const [first, ...others] = rpc.messages;
    if (first === undefined) return send(id, rpc);
    if (isBehind(id)) {
      dropped(rpc.messages.length);
      return send(id, { ...rpc, messages: [] });
    }
    const isSent = send(id, { ...rpc, messages: [first] });
    for (const message of others) internals.sendRpc(id, { subscriptions: [], messages: [message] });
    return isSent;
  };
  internals.sendRpcInBatch = (to, rpc) => {
    for (const id of [...to].filter(isBehind)) {
      to.delete(id);
      dropped(rpc.messages.length);
    }
    sendToMany(to, rpc);
  };
}

/** Routes the messages of these topics. */
export function routeGossipsub(pubsub: GossipSub, topics: readonly string[], routes: GossipRoutes): void {
  const internals = checkedInternals(pubsub);
  const publish = internals.selectPeersToPublish.bind(pubsub);
  const forward = internals.selectPeersToForward.bind(pubsub);
  const advertise = internals.doEmitGossip.bind(pubsub);
  const subscribersOf = (topic: string): Iterable<string> => internals.topics.get(topic) ?? [];
  internals.selectPeersToPublish = (topic, isFlooded) => {
    const all = publish(topic, true);
    if (isFlooded || !topics.includes(topic)) return all;
    const open = [...all.tosend].filter((peerId) => internals.streamsOutbound.has(peerId));
    return { ...all, tosend: new Set(routes.publish(open)) };
  };
  internals.selectPeersToForward = (topic, source, except) => {
    const neighbours = forward(topic, source, except);
    return topics.includes(topic) ? new Set(routes.forward(source, [...neighbours], subscribersOf(topic))) : neighbours;
  };
  internals.doEmitGossip = (topic, others, ids) => {
    if (!topics.includes(topic)) return advertise(topic, others, ids);
    const { certain, candidates } = routes.advertise(internals.getMeshPeers(topic), others, subscribersOf(topic));
    for (const peerId of certain) advertise(topic, new Set([peerId]), ids);
    advertise(topic, new Set([...candidates].filter((peerId) => !certain.includes(peerId))), ids);
  };
}

/** Publishes on the topic's routes, or with `isFlooded` to all its subscribers. */
export function publishRouted(
  pubsub: GossipSub,
  topic: string,
  data: Uint8Array,
  isFlooded: boolean,
): ReturnType<GossipSub['publish']> {
  return (pubsub as unknown as Internals).publish(topic, data, { floodPublish: isFlooded });
}

/** True if a subscriber of the topic has an open stream. A subscription may arrive before the stream exists. */
export function hasRecipients(pubsub: GossipSub, topic: string): boolean {
  const { streamsOutbound } = pubsub as unknown as Internals;
  return pubsub.getSubscribers(topic).some((peer) => streamsOutbound.has(peer.toString()));
}
