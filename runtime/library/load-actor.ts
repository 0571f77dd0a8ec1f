/** Checks a program's actor, and turns it into a definition that the runtime can host. */
import type { ActorDefinition, Behaviour, Context } from '../actor/actor.ts';
import type { WorkerStart } from '../actor/control.ts';
import type { HandlerLimit } from '../actor/dispatch/hang-detector.ts';
import { WINDOW } from '../messaging/link.ts';
import { LANES, type Protocol } from '../messaging/protocol.ts';
import { defaultExportOf } from './actor-module.ts';
import { Endpoint } from './calls/endpoint.ts';
import { adaptHandlers } from './calls/handlers.ts';
import { requestEndings, skippingRevoked } from './calls/requests.ts';
import { Sender } from './calls/sender.ts';
import { invalidSpec } from './checks.ts';
import type { Actor } from './define-actor.ts';
import { addDependency, findMember, isRemoved, type Member, type Registry } from './registry.ts';
import { checkActor, handlersCheck } from './schemas.ts';
import { copyError, throwCopy, throwWrapped } from './values/errors.ts';

/** What `supervise` passes to the runtime as an actor's configuration. */
export interface ActorSetup {
  readonly config: unknown;
  readonly registry: Registry;
  /** The name that the module's protocol must have. The actor's own may differ. */
  readonly protocolName: string;
  /** The name of its pool, if it is an instance. */
  readonly pool: string | undefined;
  /** True if its module is an ordinary one, which `spawn` has started. */
  readonly isSpawned: boolean;
  readonly handlerLimit: HandlerLimit;
}

export type ImportModule = (url: string) => Promise<{ default?: unknown }>;

type AnyActor = Actor<Protocol, unknown>;
type Definition = ActorDefinition<Protocol, unknown>;
type Declared = Pick<Definition, 'protocol' | 'uses' | 'listens'>;

/** @throws ACTOR_SPEC_INVALID, or the module's wrapped error */
export async function loadActor(
  { name, module, config }: WorkerStart,
  importModule: ImportModule,
): Promise<{ default: Definition }> {
  const { registry, handlerLimit, protocolName, pool } = config as ActorSetup;
  const own = findMember(registry, name)!;
  const child = findMember(registry, pool ?? name)!;
  const actor = defaultExportOf(await importModule(module).catch(throwWrapped)) as AnyActor | undefined;
  if (actor === undefined) throw invalidSpec(`${module} has no default export. Export the result of defineActor().`);
  const declared = checkActor(actor, child.protocol.name);
  const supervised = (peer: Protocol): Member => {
    const member = findMember(registry, peer.name);
    if (member) addDependency(child, 'needs', member);
    if (member && member !== child && !isRemoved(member)) return member;
    throw invalidSpec(`${child.protocol.name} needs ${peer.name}, which must be another child of the same supervisor.`);
  };
  const [uses, listens] = [declared.uses.map(supervised), declared.listens.map(supervised)];
  for (const emitter of listens) addDependency(own, 'listens', emitter);
  if (declared.protocol.name !== protocolName)
    throw invalidSpec(
      `The child is named ${protocolName}, but ${module} implements the protocol ${declared.protocol.name}. Use one name for both.`,
    );
  requireImplemented(child.protocol, declared.protocol);
  let endpoint: Endpoint;
  const createLayer: Definition['createLayer'] = (host) => (endpoint = new Endpoint(host, registry));
  const start: Definition['start'] = (context) => startActor(actor, declared, context, endpoint).catch(throwWrapped);
  const peers = { uses: uses.map(({ protocol }) => protocol), listens: listens.map(({ protocol }) => protocol) };
  return { default: { protocol: own.protocol, ...peers, handlerLimit, hasOpaqueBodies: true, createLayer, start } };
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
  endpoint: Endpoint,
): Promise<Behaviour<Protocol>> {
  const { name, incarnation, log } = context;
  const { config, registry, pool } = context.config as ActorSetup;
  const sender = new Sender(endpoint, { uses: declared.uses, emitter: findMember(registry, pool ?? name)! });
  const fail = (error: unknown): void => context.fail(copyError(error));
  const handlers = await actor.start({
    name,
    incarnation,
    config,
    log,
    peer: (protocol) => sender.peer(protocol),
    emit: (type, body, options) => sender.emit(type, body, options),
    room: (timeoutMs) => sender.roomForEvents(timeoutMs),
    fail,
  });
  sender.isStarted = true;
  handlersCheck(declared.protocol, declared.listens)(handlers, `${name}.start()`);
  const oneWay = { returned: () => undefined, threw: throwCopy };
  const listeners = declared.listens.map((emitter) => [
    emitter.name,
    adaptHandlers(emitter.emit, handlers.on?.[emitter.name], oneWay),
  ]);
  const tell = adaptHandlers(declared.protocol.tell, handlers.tell, oneWay);
  const ask = adaptHandlers(declared.protocol.ask, handlers.ask, requestEndings(registry));
  endpoint.own.parallel.set(LANES.map((lane) => Math.min(handlers.parallel?.[lane] ?? 1, WINDOW[lane].messages)));
  return {
    tell: pool ? skippingRevoked(tell, endpoint, true) : (tell as never),
    ask: skippingRevoked(ask, endpoint, pool !== undefined),
    on: Object.fromEntries(listeners),
    parallel: handlers.parallel ?? {},
    ready: () => call(() => handlers.ready?.()).catch(throwWrapped),
    rebound(peer) {
      const isNew = findMember(registry, peer)?.isAdded && endpoint.connectionTo(peer)?.incarnation === 1;
      if (!isNew) void call(() => handlers.rebound?.(peer)).catch(fail);
    },
    stop: () =>
      call(() => handlers.stop?.()).catch((error: unknown) => log.error({ err: copyError(error) }, 'stop() failed')),
  };
}

/** Turns a synchronous error into a rejection. */
async function call(hook: () => unknown): Promise<void> {
  await hook();
}
