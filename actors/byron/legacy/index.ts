import { storageProtocol } from '#actors/byron/storage/protocol.ts';
import { defineActor, listen } from '#runtime/actor/actor.ts';
import type { LegacyStart } from './config.ts';
import { LegacyNetwork } from './io/legacy-network.ts';
import { legacyProtocol } from './protocol.ts';

export default defineActor<typeof legacyProtocol, LegacyStart>({
  protocol: legacyProtocol,
  uses: [storageProtocol],
  listens: [storageProtocol],
  async start({ config, clock, random, log, metrics, peer }) {
    const network = new LegacyNetwork(config, { storage: peer(storageProtocol), clock, random, log, metrics });
    await network.listen();
    return {
      tell: {},
      ask: {},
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
