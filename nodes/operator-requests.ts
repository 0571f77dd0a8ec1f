import type { PeerChange, PeerChangeResult, PeerList } from '#actors/pocket/p2p/core/peer-control.ts';
import { type P2pProtocol, p2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { MainPart } from '#runtime/supervision/main-actor.ts';

/** Runs on the main thread, and passes the operator's `potoroo peer` commands to the p2p actor. */
export class PeerRequests {
  #p2p!: Peer<P2pProtocol>;

  /** Extends the main thread's role with the connection to p2p. */
  attachTo(main: MainPart): MainPart {
    return {
      ...main,
      uses: [...main.uses, p2pProtocol],
      started: (context) => {
        this.#p2p = context.peer(p2pProtocol);
        main.started(context);
      },
    };
  }

  async list(): Promise<PeerList> {
    return (await this.#p2p.ask('peerList', {})).list;
  }

  async change(change: PeerChange): Promise<PeerChangeResult> {
    return (await this.#p2p.ask('changePeers', { change })).result;
  }
}
