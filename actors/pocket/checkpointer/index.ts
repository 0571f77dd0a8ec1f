import { p2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import { persistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { signerProtocol } from '#actors/pocket/signer/protocol.ts';
import { utilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { defineActor, listen } from '#runtime/actor/actor.ts';
import { Checkpointer } from './checkpointer.ts';
import type { CheckpointerStart } from './config.ts';
import { type CheckpointerProtocol, checkpointerProtocol } from './protocol.ts';

/** The sync server's limit of concurrent requests. */
const PARALLEL = { normal: 8 };

export default defineActor<CheckpointerProtocol, CheckpointerStart>({
  protocol: checkpointerProtocol,
  uses: [signerProtocol, persistenceProtocol, p2pProtocol, utilityProtocol],
  listens: [persistenceProtocol, p2pProtocol],
  start(context) {
    const checkpointer = new Checkpointer(context);
    return {
      parallel: PARALLEL,
      tell: { want: ({ height }) => checkpointer.want(height, 'wanted') },
      ask: { votes: async ({ height }) => ({ votes: await checkpointer.votesFor(height) }) },
      on: {
        ...listen(persistenceProtocol, { decided: (block) => checkpointer.onDecided(block) }),
        ...listen(p2pProtocol, { checkpointVote: ({ id, peerId, vote }) => checkpointer.onVote(id, peerId, vote) }),
      },
      ready: () => checkpointer.start(),
      rebound: (peer) => checkpointer.rebound(peer),
      stop: () => checkpointer.stop(),
    };
  },
});
