import { pino } from 'pino';
import { Registry } from 'prom-client';
import type { ActorDefinition, Behaviour, Peer } from '../../runtime/actor/actor.ts';
import { type Clock, systemClock } from '../../runtime/clock.ts';
import type { Protocol } from '../../runtime/messaging/protocol.ts';
import { systemRandom } from '../../runtime/random.ts';

/** Runs one actor in this thread, with the behaviours of others as its peers. */
export async function startActor<P extends Protocol, C>(
  definition: ActorDefinition<P, C>,
  config: C,
  peers: Readonly<Record<string, Behaviour<Protocol>>> = {},
  clock: Clock = systemClock,
): Promise<Behaviour<P>> {
  const behaviour = await definition.start({
    ...{ name: definition.protocol.name, incarnation: 1, config, clock, random: systemRandom },
    ...{ log: pino({ level: 'silent' }), metrics: new Registry(), emit: () => undefined, observe: async () => [] },
    peer: <Q extends Protocol>(protocol: Q) => peerOf(peers[protocol.name]!) as Peer<Q>,
    fail: (error) => {
      throw error;
    },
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
