import { storageProtocol } from '#actors/byron/storage/protocol.ts';
import { defineActor } from '#runtime/actor/actor.ts';
import type { ForgeStart } from './config.ts';
import { Forge } from './forge.ts';
import { type ForgeProtocol, forgeProtocol } from './protocol.ts';

export default defineActor<ForgeProtocol, ForgeStart>({
  protocol: forgeProtocol,
  uses: [storageProtocol],
  listens: [],
  start({ config, clock, log, metrics, peer }) {
    const forge = new Forge(config, { storage: peer(storageProtocol), clock, log, metrics });
    return { tell: {}, ask: {}, ready: () => forge.start(), stop: () => forge.stop() };
  },
});
