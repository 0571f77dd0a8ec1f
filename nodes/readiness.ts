import type { readyRequest } from '#actors/telemetry/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import type { MainPart } from '#runtime/supervision/main-actor.ts';

type ProbedProtocol = Protocol & { readonly ask: { readonly ready: typeof readyRequest } };

const IDLE_MAIN: MainPart = { uses: [], observes: false, started: () => undefined };

/** Makes the readiness of the process that of the actor that serves its clients. No probe uses that actor's port. */
export function withReadinessOf(protocol: ProbedProtocol, main = IDLE_MAIN): MainPart {
  let actor: Peer<ProbedProtocol>;
  return {
    ...main,
    uses: [...main.uses, protocol],
    started(context) {
      actor = context.peer(protocol);
      main.started(context);
    },
    isReady: async (service) => (await actor.ask('ready', { service })).isReady,
  };
}
