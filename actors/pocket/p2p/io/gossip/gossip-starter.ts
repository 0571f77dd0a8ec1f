import type { Connection } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { identifyPeer } from '../connections/identify-peer.ts';
import type { Session } from '../connections/session.ts';
import type { Host } from '../libp2p-host.ts';
import type { P2pMetrics } from '../metrics.ts';
import type { Gossip } from './gossip.ts';

/** Delay from admission to the start of gossip. Simultaneous dials have arrived by then. */
const GOSSIP_DELAY_MS = 500;
/** Interval of the check that an authenticated peer is still subscribed. */
const GOSSIP_CHECK_MS = 10_000;
/**
 * The first check waits this many times as long as identify took, within a limit. Subscribing takes several more round
 * trips, and reconnecting a peer that is only busy adds to its load.
 */
const SUBSCRIBE_FACTOR = 20;
const LONGEST_SUBSCRIBE_MS = 120_000;

export interface GossipStarterOptions {
  readonly host: Host;
  readonly gossip: Gossip;
  readonly metrics: P2pMetrics;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * Starts gossip with an admitted peer. Gossipsub keeps one stream per peer and forgets the peer when it is reset, even
 * if another connection is open, so gossip starts only after duplicates are resolved. It also forgets a slow peer whose
 * stream was reset, and only a new connection repairs that.
 */
export class GossipStarter {
  readonly #options: GossipStarterOptions;
  /** Connections on which gossip was started. */
  readonly #started = new WeakSet<Connection>();
  #stopped = false;

  constructor(options: GossipStarterOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#stopped = true;
  }

  start(session: Session, connection: Connection): void {
    if (this.#started.has(connection)) return;
    this.#started.add(connection);
    const { host, gossip, metrics, clock, log } = this.#options;
    const { peerId } = session;
    const identify = (): void => {
      if (this.#stopped || session.current !== connection || connection.status !== 'open') return;
      const startedMs = clock.monotonicMs();
      identifyPeer(host, connection).then(
        () => {
          if (connection.status !== 'open') return;
          const subscribeMs = Math.min(LONGEST_SUBSCRIBE_MS, SUBSCRIBE_FACTOR * (clock.monotonicMs() - startedMs));
          cancel = clock.after(Math.max(GOSSIP_CHECK_MS, subscribeMs), check);
        },
        (error: unknown) => {
          log.debug({ ...toErrorRecord(error), peerId }, 'identify failed; retrying');
          cancel = clock.after(GOSSIP_CHECK_MS, identify);
        },
      );
    };
    let cancel = clock.after(GOSSIP_DELAY_MS, identify);
    const check = (): void => {
      if (connection.status !== 'open') return;
      cancel = clock.after(GOSSIP_CHECK_MS, check);
      // Every node subscribes, and a full node may be the only way to the validators.
      if (!(session.isValidator || session.isKnown) || gossip.reaches(peerId)) return;
      metrics.gossipRepairs.inc();
      log.info({ peerId }, 'gossip with a peer has stopped; reconnecting');
      connection.abort(new Error('gossip stopped'));
    };
    connection.addEventListener('close', () => cancel());
  }
}
