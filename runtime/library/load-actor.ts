/** Checks a program's actor, and turns it into a definition that the runtime can host. */
import type { ActorDefinition, Behaviour, Context } from '../actor/actor.ts';
import type { WorkerStart } from '../actor/control.ts';
import type { HandlerLimit } from '../actor/dispatch/hang-detector.ts';
import { WINDOW } from '../messaging/link.ts';
import { LANES, type Protocol } from '../messaging/protocol.ts';
import { allowForMessages } from './allowance.ts';
import { invalidSpec } from './checks.ts';
import type { Actor } from './define-actor.ts';
import { adaptHandlers } from './handlers.ts';
import { carrierOf } from './pool/instance-protocol.ts';
import { requestEndings, requestServer } from './requests.ts';
import { findMember, followRoster, isRemoved, type Member, type Roster, tie } from './roster.ts';
import { checkActor, handlersCheck } from './schemas.ts';
import { Sender } from './sender.ts';
import { copyError, throwCopy, throwWrapped } from './values/errors.ts';

/** What `supervise` passes to the runtime as an actor's configuration. */
export interface ActorSetup {
  readonly config: unknown;
  readonly roster: Roster;
  /** The name that the module's protocol must have. The actor's own may differ. */
  readonly protocolName: string;
  /** Present for an instance of a pool. It writes its `parallel` there, by the position of the lane. */
  readonly pool?: { readonly name: string; readonly parallel: Int32Array } | undefined;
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
  const { roster, handlerLimit, protocolName, pool } = config as ActorSetup;
  const own = findMember(roster, name)!;
  const child = findMember(roster, pool?.name ?? name)!;
  const actor = (await importModule(module).catch(throwWrapped)).default as AnyActor | undefined;
  if (actor === undefined) throw invalidSpec(`${module} has no default export. Export the result of defineActor().`);
  const declared = checkActor(actor, child.protocol.name);
  const supervised = (peer: Protocol): Member => {
    const member = findMember(roster, peer.name);
    if (member) tie(child, 'needs', member);
    if (member && member !== child && !isRemoved(member)) return member;
    throw invalidSpec(`${child.protocol.name} needs ${peer.name}, which must be another child of the same supervisor.`);
  };
  const [uses, listens] = [declared.uses.map(supervised), declared.listens.map(supervised)];
  for (const emitter of listens) tie(own, 'listens', emitter);
  if (declared.protocol.name !== protocolName)
    throw invalidSpec(
      `The child is named ${protocolName}, but ${module} implements the protocol ${declared.protocol.name}. Use one name for both.`,
    );
  requireImplemented(child.protocol, declared.protocol);
  const start: Definition['start'] = (context) => {
    allowForMessages(context);
    followRoster(roster, context.links!);
    // A transient actor may send its result and exit in one turn.
    if (ownsThread) process.once('exit', () => context.links!.flush());
    return startActor(actor, declared, context).catch(throwWrapped);
  };
  const peers = { uses: uses.map(({ protocol }) => protocol), listens: listens.map(({ protocol }) => protocol) };
  const answersAll = pool !== undefined;
  return { default: { protocol: own.protocol, ...peers, handlerLimit, hasOpaqueBodies: true, answersAll, start } };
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
  const { config, roster, shutdownMs, pool } = context.config as ActorSetup;
  const sender = new Sender(context, { roster, uses: declared.uses, emitter: pool && findMember(roster, pool.name) });
  const fail = (error: unknown): void => context.fail(copyError(error));
  const handlers = await actor.start({
    name,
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
  const tell = adaptHandlers(declared.protocol.tell, handlers.tell, oneWay);
  const ask = adaptHandlers(declared.protocol.ask, handlers.ask, requestEndings(roster));
  const carried = Object.entries(pool ? tell : {}).map(([type, handler]) => [carrierOf(type), handler] as const);
  const serve = requestServer(context, roster, pool !== undefined);
  pool?.parallel.set(LANES.map((lane) => Math.min(handlers.parallel?.[lane] ?? 1, WINDOW[lane].messages)));
  return {
    tell,
    ask: Object.fromEntries(
      [...Object.entries(ask), ...carried].map(([type, handler]) => [type, serve(handler) as never]),
    ),
    on: Object.fromEntries(listeners),
    parallel: handlers.parallel ?? {},
    ready: () => call(() => handlers.ready?.()).catch(throwWrapped),
    rebound(peer) {
      const isNew = findMember(roster, peer)?.isAdded && links!.get(peer)?.incarnation === 1;
      if (!isNew) void call(() => handlers.rebound?.(peer)).catch(fail);
    },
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
