import { type ConsensusProtocol, consensusProtocol } from '#actors/pocket/consensus/protocol.ts';
import type { PeerChange, PeerChangeResult, PeerList } from '#actors/pocket/p2p/core/peer-control.ts';
import { type P2pProtocol, p2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { MainPart } from '#runtime/supervision/main-actor.ts';

/** Runs on the main thread, and passes the commands `potoroo peer` and `potoroo signer handover` to their actors. */
export class OperatorRequests {
  #p2p!: Peer<P2pProtocol>;
  #consensus!: Peer<ConsensusProtocol>;

  /** Extends the main thread's role with the connections to those actors. */
  attachTo(main: MainPart): MainPart {
    return {
      ...main,
      uses: [...main.uses, p2pProtocol, consensusProtocol],
      started: (context) => {
        this.#p2p = context.peer(p2pProtocol);
        this.#consensus = context.peer(consensusProtocol);
        main.started(context);
      },
    };
  }

  async listPeers(): Promise<PeerList> {
    return (await this.#p2p.ask('peerList', {})).list;
  }

  async changePeers(change: PeerChange): Promise<PeerChangeResult> {
    return (await this.#p2p.ask('changePeers', { change })).result;
  }

  async handOver(): Promise<{ height: string | null }> {
    const { height } = await this.#consensus.ask('handOver', {});
    return { height: height?.toString() ?? null };
  }
}
