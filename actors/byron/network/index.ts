import { storageProtocol } from '#actors/byron/storage/protocol.ts';
import { defineActor, listen } from '#runtime/actor/actor.ts';
import type { NetworkStart } from './config.ts';
import { Network } from './io/network.ts';
import { networkProtocol } from './protocol.ts';

export default defineActor<typeof networkProtocol, NetworkStart>({
  protocol: networkProtocol,
  uses: [storageProtocol],
  listens: [storageProtocol],
  async start({ config, clock, random, log, metrics, peer }) {
    const storage = peer(storageProtocol);
    const network = await Network.listen(config, { storage, clock, random, log, metrics });
    return {
      tell: {},
      ask: { peers: () => network.peers() },
      on: listen(storageProtocol, {
        tip: () => network.chainChanged(),
        pending: () => network.mempoolGrew(),
      }),
      ready: () => network.start(),
      rebound: () => network.storageReplaced(),
      stop: () => network.stop(),
    };
  },
});
