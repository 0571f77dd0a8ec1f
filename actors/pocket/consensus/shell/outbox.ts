import { MIN_REFERENCED_BYTES, type P2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import { type ConsensusMessage, encodeConsensusMessage, STEP_NEWROUND } from '#chain/consensus/consensus.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Effect } from '../core/effect.ts';
import type { State, View } from '../core/state.ts';
import { upcomingLeaders } from '../core/voting/schedule.ts';
import type { ConsensusMetrics } from '../metrics.ts';

/** Hands messages to p2p, together with what it needs for broadcast trees and for certificates by reference. */
export class Outbox {
  readonly #p2p: Peer<P2pProtocol>;
  readonly #metrics: ConsensusMetrics;
  /** What p2p knows. The leader of a view can change under sortition. */
  #announced: { readonly view: View; readonly leader: View['leader'] } | null = null;

  constructor(p2p: Peer<P2pProtocol>, metrics: ConsensusMetrics) {
    this.#p2p = p2p;
    this.#metrics = metrics;
  }

  send(state: State, { kind, to, message }: Extract<Effect, { kind: 'send' | 'remind' }>): void {
    this.announceView(state);
    this.#count('send', this.#p2p.tell(kind, { to, message: encodeConsensusMessage(message) }));
  }

  broadcast(state: State, message: ConsensusMessage): void {
    this.announceView(state);
    const bytes = encodeConsensusMessage(message);
    const isQueued =
      message.step === STEP_NEWROUND
        ? this.#p2p.tell('broadcastByReference', { message: bytes, certificate: message.justify })
        : this.#p2p.tell('broadcast', { message: bytes });
    this.#count('broadcast', isQueued);
  }

  /** Lets p2p rebuild messages that only refer to this certificate. */
  shareCertificate(certificate: Uint8Array): void {
    if (certificate.length >= MIN_REFERENCED_BYTES) this.#p2p.tell('verified', { certificate });
  }

  /**
   * Tells p2p who leads this view and the next height, unless it knows. This accompanies the first message of the view
   * that is sent or received, because a frame of its own would wake that thread once more for every block.
   */
  announceView(state: State): void {
    const { view, height } = state;
    const { leader, round } = view;
    if (this.#announced?.view === view && this.#announced.leader === leader) return;
    if (this.#p2p.tell('view', { height, round, leaders: upcomingLeaders(state) })) this.#announced = { view, leader };
  }

  /** p2p may have restarted. */
  reset(): void {
    this.#announced = null;
  }

  #count(how: 'send' | 'broadcast', isQueued: boolean): void {
    this.#metrics.sent.inc({ how });
    if (!isQueued) this.#metrics.unsent.inc();
  }
}
