import type { ActorDefinition } from '../../../actor/actor.ts';
import type { WorkerStart } from '../../../actor/control.ts';
import type { Protocol } from '../../../messaging/protocol.ts';
import { Endpoint } from '../../calls/endpoint.ts';
import type { ActorSetup, ImportModule } from '../../load-actor.ts';
import { findMember } from '../../registry.ts';
import { throwWrapped } from '../../values/errors.ts';
import type { ModuleSetup } from '../protocol.ts';
import { findExported } from './exports.ts';
import { ModuleActor } from './module-actor.ts';

/** Turns a spawned module into a definition that the runtime can host. @throws the module's wrapped error */
export async function loadModule(
  { name, module: url, config }: WorkerStart,
  importModule: ImportModule,
): Promise<{ default: ActorDefinition<Protocol, unknown> }> {
  const { registry, handlerLimit, pool, config: setup } = config as ActorSetup;
  const exported = findExported(await importModule(url).catch(throwWrapped));
  const protocol = { name, tell: {}, ask: {}, emit: {} };
  let endpoint: Endpoint;
  return {
    default: {
      protocol,
      uses: [],
      listens: [],
      handlerLimit,
      hasOpaqueBodies: true,
      createLayer: (host) => (endpoint = new Endpoint(host, registry)),
      start(context) {
        try {
          const parts = { context, endpoint, url, pool: findMember(registry, pool!)!, setup: setup as ModuleSetup };
          const actor = new ModuleActor(exported, parts);
          // The host reads the protocol again for each link.
          protocol.ask = actor.ask;
          return actor.behaviour;
        } catch (error) {
          return throwWrapped(error);
        }
      },
    },
  };
}
