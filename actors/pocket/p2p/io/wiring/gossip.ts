import type { ConsensusRouter } from '../consensus-router.ts';
import { CheckpointGossip, checkpointTopic } from '../gossip/checkpoint-gossip.ts';
import { Gossip } from '../gossip/gossip.ts';
import { GossipRouter } from '../gossip/gossip-router.ts';
import { GossipStarter } from '../gossip/gossip-starter.ts';
import type { Base } from './base.ts';
import type { NetworkEvents } from './options.ts';
import type { Sync } from './sync.ts';

export interface Gossiping {
  readonly transactions: Gossip;
  readonly checkpoints: CheckpointGossip;
  readonly starter: GossipStarter;
}

/** Builds the gossip of transactions and of checkpoint votes. */
export function buildGossip(
  base: Base,
  router: ConsensusRouter,
  { subscriptions }: Sync,
  events: NetworkEvents,
): Gossiping {
  const {
    genesis,
    clock,
    log,
    signals,
    metrics,
    host,
    sessions,
    offences,
    validators,
    certificates,
    isPublicValidator,
  } = base;
  const { proposals } = router.streams.sender.compact;
  const checkpoints = new CheckpointGossip(host, {
    topic: checkpointTopic(genesis.networkId),
    clock,
    metrics,
    vote: (...vote) => events.checkpointVote(...vote),
    offence: (peerId, what) => offences.count(peerId, what),
  });
  const routes = new GossipRouter({ ...base, blockSource: () => subscriptions.source });
  const gossip = new Gossip(
    host,
    { networkId: genesis.networkId, blockIntervalMs: genesis.blockInterval_ms, clock, metrics, routes },
    {
      batch: (peerId, batch) => {
        // No other node gets compact proposals.
        if (isPublicValidator() || sessions.carriedHere.size > 0) proposals.onBatch(peerId, batch);
      },
      isNearLeaders: () => isPublicValidator() && !sessions.all.some(({ isDistant }) => isDistant),
      ready: () => events.transactionsWanted(),
      transactions: (...batch) => events.transactions(...batch),
      isSelfValidator: () => validators.isCurrent(certificates.address),
      admitsOther: (peerId) => checkpoints.admits(peerId),
      isValidator: (peerId) => sessions.get(peerId)?.isValidator ?? false,
      offence: (peerId, what, error) => offences.count(peerId, what, error),
      areConnected: (peerId, other) => router.streams.areConnected(peerId, other),
    },
  );
  const starter = new GossipStarter({ host, gossip, metrics, clock, log });
  signals.on('flushGossip', () => gossip.flush());
  signals.on('authenticated', (session, connection) => starter.start(session, connection));
  return { transactions: gossip, checkpoints, starter };
}
