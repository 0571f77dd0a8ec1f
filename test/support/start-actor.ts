import type { ActorDefinition, Behaviour, Peer } from '#runtime/actor/actor.ts';
import { type Clock, systemClock } from '#runtime/clock.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import { testContext } from '#runtime/testing/context.ts';

/** Runs one actor in this thread, with the behaviours of others as its peers. */
export async function startActor<P extends Protocol, C>(
  definition: ActorDefinition<P, C>,
  config: C,
  peers: Readonly<Record<string, Behaviour<Protocol>>> = {},
  clock: Clock = systemClock,
): Promise<Behaviour<P>> {
  const behaviour = await definition.start({
    ...testContext(definition.protocol.name, config),
    clock,
    peer: <Q extends Protocol>(protocol: Q) => peerOf(peers[protocol.name]!) as Peer<Q>,
  });
  await behaviour.ready?.();
  return behaviour;
}

function peerOf(behaviour: Behaviour<Protocol>): Peer<Protocol> {
  const ask = async (type: string, body: object): Promise<object> => {
    const handler = behaviour.ask[type as never] as (body: object) => object | Promise<object>;
    return handler(body);
  };
  return { ready: true, tell: () => false, ask: ask as Peer<Protocol>['ask'] };
}
