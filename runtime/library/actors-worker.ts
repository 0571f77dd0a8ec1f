/** The entry point of a thread that `supervise` starts. It checks the program's actor, and adds the defaults. */
import type { ActorDefinition, Behaviour, Context } from '../actor/actor.ts';
import type { WorkerStart } from '../actor/control.ts';
import { serveActor } from '../actor/serve-actor.ts';
import type { Protocol } from '../messaging/protocol.ts';
import { checkedPeer, requireMessage } from './checked-peer.ts';
import type { Actor, ActorContext } from './define-actor.ts';
import { actorSchema, handlersSchema, invalidSpec, parseSpec } from './schemas.ts';

async function loadActor({ name, module, names }: WorkerStart): Promise<ActorDefinition<Protocol, unknown>> {
  const actor: Actor<Protocol, unknown> | undefined = (await import(module)).default;
  if (actor === undefined) throw invalidSpec(`${module} has no default export. Export the result of defineActor().`);
  const declared = parseSpec(name, actorSchema, actor);
  const { protocol, uses, listens } = declared;
  const absent = [...uses, ...listens].find((peer) => peer.name === name || !names.includes(peer.name));
  if (absent) throw invalidSpec(`${name} needs ${absent.name}, which must be another child of the same supervisor.`);
  return {
    ...declared,
    async start(context): Promise<Behaviour<Protocol>> {
      const handlers = await actor.start(publicContext(context, protocol, uses));
      parseSpec(`${name}.start()`, handlersSchema(declared), handlers);
      // These may be methods of a class, or use `this`.
      return {
        ...handlers,
        ready: () => handlers.ready?.(),
        rebound: (peer) => handlers.rebound?.(peer),
        stop: () => handlers.stop?.(),
      };
    },
  };
}

function publicContext(
  context: Context<Protocol, unknown>,
  own: Protocol,
  uses: readonly Protocol[],
): ActorContext<Protocol> {
  return {
    incarnation: context.incarnation,
    config: context.config,
    peer: (protocol) => checkedPeer(context, uses, protocol),
    emit(type, body) {
      requireMessage(own, 'emit', type, body);
      context.emit(type, body);
    },
    fail: context.fail,
  };
}

serveActor(async (start) => ({ default: await loadActor(start) }));
