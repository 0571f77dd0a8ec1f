import { CertificateReferences } from '#actors/pocket/p2p/core/tree/references.ts';
import { type ConsensusMessage, encodeConsensusMessage, STEP_NEWROUND } from '#chain/consensus/consensus.ts';
import type { SimulatedNode } from '../node/node.ts';
import type { World } from '../world/world.ts';

/** Shows the NEWROUND broadcasts that enter the mesh to validator 0's real certificate cache, and counts the misses. */
export class ReferenceCounter {
  /** Certificates that it would have to wait for or fetch. */
  misses = 0;
  readonly #world: World;
  readonly #references = new CertificateReferences({
    clock: {
      after: () => {
        this.misses++;
        return () => undefined;
      },
    },
    send: (peer, frame): void => {
      if (frame.kind === 'brief') this.#references.onBrief(peer, frame);
    },
    deliver: () => undefined,
    count: () => undefined,
  });

  constructor(world: World) {
    this.#world = world;
  }

  onVerified({ index }: SimulatedNode, certificate: Uint8Array) {
    if (index === 0) this.#references.onVerified(certificate);
  }

  onBroadcast(from: SimulatedNode, message: ConsensusMessage) {
    const receiver = this.#world.nodes[0]!;
    const { state } = receiver;
    if (from === receiver || receiver.isPaused || message.step !== STEP_NEWROUND || !message.justify) return;
    // Consensus verifies only the certificates of its own view.
    if (state?.height !== message.height || state.view.round !== message.round) return;
    this.#references.send([from.name], encodeConsensusMessage(message), message.justify);
  }
}
