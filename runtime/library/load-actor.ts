/** Checks a program's actor, and turns it into a definition that the runtime can host. */
import type { ActorDefinition, Behaviour, Context } from '../actor/actor.ts';
import type { WorkerStart } from '../actor/control.ts';
import type { HandlerLimit } from '../actor/dispatch/hang-detector.ts';
import type { Protocol } from '../messaging/protocol.ts';
import { allowForMessages } from './allowance.ts';
import { invalidSpec } from './checks.ts';
import type { Actor } from './define-actor.ts';
import { adaptHandlers } from './handlers.ts';
import { findMember, type Roster, setListens } from './roster.ts';
import { checkActor, handlersCheck } from './schemas.ts';
import { Sender } from './sender.ts';
import { copyError, throwCopy, throwWrapped } from './values/errors.ts';
import { packBody } from './values/values.ts';

/** What `supervise` passes to the runtime as an actor's configuration. */
export interface ActorSetup {
  readonly config: unknown;
  readonly roster: Roster;
  readonly handlerLimit: HandlerLimit;
  readonly shutdownMs: number;
}

export interface ActorSource {
  importModule(url: string): Promise<{ default?: unknown }>;
  readonly ownsThread: boolean;
}

type AnyActor = Actor<Protocol, unknown>;
type Definition = ActorDefinition<Protocol, unknown>;
type Declared = Pick<Definition, 'protocol' | 'uses' | 'listens'>;

/** @throws ACTOR_SPEC_INVALID, or the module's wrapped error */
export async function loadActor(
  { name, module, config }: WorkerStart,
  { importModule, ownsThread }: ActorSource,
): Promise<{ default: Definition }> {
  const { roster, handlerLimit } = config as ActorSetup;
  const actor = (await importModule(module).catch(throwWrapped)).default as AnyActor | undefined;
  if (actor === undefined) throw invalidSpec(`${module} has no default export. Export the result of defineActor().`);
  const declared = checkActor(actor, name);
  const supervised = (peer: Protocol): Protocol => {
    const member = peer.name === name ? undefined : findMember(roster, peer.name);
    if (!member) throw invalidSpec(`${name} needs ${peer.name}, which must be another child of the same supervisor.`);
    return member.protocol;
  };
  const peers = { uses: declared.uses.map(supervised), listens: declared.listens.map(supervised) };
  setListens(
    roster,
    name,
    peers.listens.map((emitter) => emitter.name),
  );
  // The runtime refuses a protocol of another name.
  const protocol = declared.protocol.name === name ? findMember(roster, name)!.protocol : declared.protocol;
  requireImplemented(protocol, declared.protocol);
  const start: Definition['start'] = (context) => {
    allowForMessages(context);
    // A transient actor may send its result and exit in one turn.
    if (ownsThread) process.once('exit', () => context.links!.flush());
    return startActor(actor, declared, context).catch(throwWrapped);
  };
  return { default: { protocol, ...peers, handlerLimit, hasOpaqueBodies: true, start } };
}

function requireImplemented(supervised: Protocol, own: Protocol): void {
  for (const kind of ['tell', 'ask'] as const) {
    const absent = Object.keys(supervised[kind]).find((type) => !Object.hasOwn(own[kind], type));
    if (absent !== undefined)
      throw invalidSpec(
        `The actor ${own.name} does not declare ${kind}.${absent}. Give supervise() the same protocol.`,
      );
  }
}

async function startActor(
  actor: AnyActor,
  declared: Declared,
  context: Context<Protocol, unknown>,
): Promise<Behaviour<Protocol>> {
  const { name, incarnation, log, links } = context;
  const { config, roster, shutdownMs } = context.config as ActorSetup;
  const sender = new Sender(context, roster, declared.uses);
  const fail = (error: unknown): void => context.fail(copyError(error));
  const handlers = await actor.start({
    incarnation,
    config,
    log,
    peer: (protocol) => sender.peer(protocol),
    emit: (type, body) => sender.emit(type, body),
    room: (timeoutMs) => sender.roomForEvents(timeoutMs),
    fail,
  });
  handlersCheck(declared.protocol, declared.listens)(handlers, `${name}.start()`);
  const oneWay = { returned: () => undefined, threw: throwCopy };
  const listeners = declared.listens.map((emitter) => [
    emitter.name,
    adaptHandlers(emitter.emit, handlers.on?.[emitter.name], oneWay),
  ]);
  return {
    tell: adaptHandlers(declared.protocol.tell, handlers.tell, oneWay),
    ask: adaptHandlers(declared.protocol.ask, handlers.ask, {
      returned: (reply, type, { from }) => packBody(reply ?? {}, `the reply to ${type}`, findMember(roster, from)!),
      threw: throwWrapped,
    }),
    on: Object.fromEntries(listeners),
    parallel: handlers.parallel ?? {},
    ready: () => call(() => handlers.ready?.()).catch(throwWrapped),
    rebound: (peer) => void call(() => handlers.rebound?.(peer)).catch(fail),
    async stop() {
      // The last replies must not wait for the hook, which may block.
      links!.flush();
      await call(() => handlers.stop?.()).catch((error: unknown) =>
        log.error({ err: copyError(error) }, 'stop() failed'),
      );
      await links!.drain(shutdownMs);
    },
  };
}

/** Turns a synchronous error into a rejection. */
async function call(hook: () => unknown): Promise<void> {
  await hook();
}
