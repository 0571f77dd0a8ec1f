/** The actor that serves a spawned module on one thread. Each of its methods is a request. */
import type { Behaviour, Context } from '../../../actor/actor.ts';
import type { Handler } from '../../../actor/dispatch/dispatcher.ts';
import { SKIPPED } from '../../../actor/layer.ts';
import { CodedError } from '../../../errors.ts';
import { LANES, type Protocol, request } from '../../../messaging/protocol.ts';
import type { Routing } from '../../../messaging/wire.ts';
import type { Body } from '../../calls/call.ts';
import { Claim } from '../../calls/claim.ts';
import type { Endpoint } from '../../calls/endpoint.ts';
import { asBegun } from '../../calls/failures.ts';
import { adaptHandlers, type Endings } from '../../calls/handlers.ts';
import { MAX_TICKETS } from '../../calls/tickets.ts';
import { invalidSpec } from '../../checks.ts';
import type { Member } from '../../registry.ts';
import { copyError, throwWrapped } from '../../values/errors.ts';
import { packBody } from '../../values/values.ts';
import { type Arguments, readArguments, restoreArguments, streamOf } from '../arguments.ts';
import { type Address, createHandle, type MethodList } from '../handles.ts';
import { type Declaration, LANE, MAX_BODY, type ModuleSetup, NOTE, REQUEST } from '../protocol.ts';
import { GroupCommit } from '../store/group-commit.ts';
import { ObjectFile } from '../store/object-file.ts';
import { SavedClass } from '../store/saved-class.ts';
import { type Constructor, dispose, isClass, listMethods, tagOf } from './exports.ts';
import { Forwarder, type RunningMethod } from './forwarder.ts';
import { Generators } from './generators.ts';
import { KeyedObjects } from './keyed-objects.ts';

/** One request, from its beginning to its reply. */
interface Invocation extends RunningMethod {
  readonly detail: number;
  readonly claim: Claim;
}

interface Parts {
  readonly context: Context<Protocol, unknown>;
  readonly endpoint: Endpoint;
  readonly pool: Member;
  readonly setup: ModuleSetup;
  /** The module's URL. */
  readonly url: string;
}

export class ModuleActor {
  /** Its requests, which are known only once the object exists. */
  readonly ask: Protocol['ask'];
  readonly #parts: Parts;
  readonly #methods: MethodList;
  readonly #generators: Generators;
  /** One of these two is set. */
  readonly #target: object | undefined;
  readonly #objects: KeyedObjects | undefined;
  #commits: GroupCommit | undefined;
  /** Most modules never get a handle, and then need no context for their calls. */
  #forwarder: Forwarder | undefined;
  readonly #disposals = new Set<Promise<void>>();

  /** @throws ACTOR_SPEC_INVALID, STORE_FAILED, or the error of the module's constructor */
  constructor(exported: Constructor | object, parts: Parts) {
    const { setup, url, context } = parts;
    this.#parts = parts;
    if (!isClass(exported) && (setup.keyed || setup.args.values.length > 0))
      throw invalidSpec(`${url} must export a class as its default, to have ${setup.keyed ? 'keys' : '`args`'}.`);
    const type = exported as Constructor;
    if (setup.keyed) this.#objects = this.#createObjects(type, setup.keyed);
    else this.#target = isClass(exported) ? new type(...this.#restore(setup.args)) : exported;
    this.#methods = setup.methods ?? listMethods(this.#target ?? type.prototype, url);
    const generator = setup.keyed && this.#methods.find(({ isGenerator }) => isGenerator);
    if (generator)
      throw invalidSpec(`${generator.name} is a generator, and a keyed object cannot stream. Return a list.`);
    const names = [...Object.values(REQUEST), ...this.#methods.map(({ name }) => name)];
    this.ask = Object.fromEntries(names.map((name) => [name, request(LANE)]));
    this.#generators = new Generators({
      clock: context.clock,
      pack: (value, subject) => packBody(value, subject, MAX_BODY),
      note: this.#note,
      report: (error) => context.log.error({ err: copyError(error) }, 'a generator failed while it was closed'),
    });
  }

  get behaviour(): Behaviour<Protocol> {
    const { setup, endpoint } = this.#parts;
    // The owner limits how many keys have a call.
    const parallel = setup.keyed ? MAX_TICKETS : setup.concurrency;
    endpoint.own.parallel[LANES.indexOf(LANE)] = parallel;
    const handlers = Object.entries(adaptHandlers(this.ask, this.#listSteps(), this.#endings));
    return {
      tell: {},
      ask: Object.fromEntries(handlers.map(([name, handler]) => [name, this.#claiming(name, handler) as never])),
      parallel: { [LANE]: parallel },
      ready: () =>
        this.#note(NOTE.started, { methods: this.#methods, requests: Object.keys(this.ask) } satisfies Declaration),
      stop: async () => {
        await this.#generators.closeAll();
        if (this.#target) this.#dispose(this.#target);
        await this.#evict();
        this.#commits?.close();
      },
    };
  }

  #createObjects(type: Constructor, { idleMs, store }: NonNullable<ModuleSetup['keyed']>): KeyedObjects {
    const { context, endpoint, setup } = this.#parts;
    const { clock, name } = context;
    // Objects that shared an argument could change each other's fields, unseen by their commits.
    const copyArgs = (): unknown[] =>
      setup.args.values.length === 0 ? [] : this.#restore(structuredClone(setup.args));
    // The first call needs its context before its object has got the handles.
    if (setup.args.places.length > 0) this.#forwarder = new Forwarder(endpoint, this.#parts.pool);
    const saved = store && new SavedClass(type);
    const parts = { clock, mailbox: endpoint.host.mailbox, note: this.#note };
    this.#commits =
      store &&
      new GroupCommit(new ObjectFile(store, name), { ...parts, fail: (error) => context.fail(copyError(error)) });
    return new KeyedObjects({
      clock,
      idleMs,
      store: saved && { type: saved, commits: this.#commits! },
      create: (key) => new type(key, ...copyArgs()),
      dispose: (object) => this.#dispose(object),
    });
  }

  /** Skips a request that the pool has taken back. */
  #claiming(name: string, handler: (body: object, invocation: Invocation) => unknown): Handler {
    const { context, pool } = this.#parts;
    return (body, _, routing) => {
      const { ticket, turn, detail = 0 } = routing as Routing;
      const stream = name === REQUEST.pull ? this.#generators.find(streamOf(detail)) : undefined;
      const claim = stream?.claim ?? new Claim(context.clock);
      if (!claim.begin(pool.tickets, ticket)) return SKIPPED;
      // The turn begins with a character of its own, because a decoder of UTF-8 may drop a leading byte order mark.
      return handler(body, { key: turn?.slice(1), detail, claim, offer: ticket, ticket: 0 });
    };
  }

  #listSteps(): Record<string, (body: unknown, invocation: Invocation) => unknown> {
    const generators = this.#generators;
    const steps: Record<string, (body: unknown, invocation: Invocation) => unknown> = {
      [REQUEST.pull]: (count, invocation) =>
        this.#within(invocation, () => generators.pull(streamOf(invocation.detail), count as number)),
      [REQUEST.close]: (_, invocation) => this.#within(invocation, () => generators.close(streamOf(invocation.detail))),
      [REQUEST.evict]: () => this.#evict(),
    };
    for (const { name } of this.#methods) {
      steps[name] = (body, invocation) => {
        const args = this.#restore(readArguments(body, invocation.detail), invocation.claim);
        return this.#within(invocation, () => this.#invoke(name, args, invocation));
      };
    }
    return steps;
  }

  #invoke(method: string, args: unknown[], { key, detail, claim }: Invocation): unknown {
    const target = (this.#target ?? this.#objects!.begin(key!)) as Record<string, (...args: unknown[]) => unknown>;
    const result = target[method]!(...args);
    const stream = streamOf(detail);
    return stream === 0 ? result : this.#generators.open(stream, { method, generator: result as Generator, claim });
  }

  readonly #endings: Endings<Invocation> = {
    returned: (result, method, invocation) => {
      const { key } = invocation;
      try {
        const reply =
          key === undefined ? packReply(result, method) : this.#objects!.returned(key, () => packReply(result, method));
        this.#end(invocation);
        return reply;
      } catch (error) {
        return this.#endings.threw(error, invocation);
      }
    },
    threw: (error, invocation) => {
      if (invocation.key !== undefined) this.#objects!.threw(invocation.key);
      this.#end(invocation);
      return throwWrapped(asBegun(error));
    },
  };

  #end(invocation: Invocation): void {
    invocation.claim.end();
    this.#forwarder?.end(invocation);
  }

  #within(invocation: Invocation, work: () => unknown): unknown {
    return this.#forwarder ? this.#forwarder.within(invocation, work) : work();
  }

  #restore(args: Arguments, claim = new Claim(this.#parts.context.clock)): unknown[] {
    return restoreArguments(args, claim, this.#handleOf);
  }

  readonly #handleOf = (address: Address): object => {
    this.#forwarder ??= new Forwarder(this.#parts.endpoint, this.#parts.pool);
    return createHandle(this.#forwarder, address);
  };

  readonly #note = (id: number, body: unknown): void => {
    const { endpoint, pool } = this.#parts;
    endpoint.connectionTo(pool.protocol.name)?.link.note(id, body);
  };

  async #evict(): Promise<void> {
    this.#objects?.evictAll();
    await Promise.all(this.#disposals);
  }

  #dispose(object: object): void {
    if (!(Symbol.dispose in object || Symbol.asyncDispose in object)) return;
    const disposal = dispose(object)
      .catch((error: unknown) => this.#parts.context.log.error({ err: copyError(error) }, 'a disposal failed'))
      .finally(() => this.#disposals.delete(disposal));
    this.#disposals.add(disposal);
  }
}

/** @throws VALUE_UNSUPPORTED */
function packReply(result: unknown, method: string): Body {
  if (typeof result !== 'object' || !tagOf(result).endsWith('Generator'))
    return packBody(result, `the reply to ${method}`, MAX_BODY);
  const advice = `Declare it with *, and pass the items on with \`yield*\`.`;
  throw new CodedError('VALUE_UNSUPPORTED', `${method} returns a generator, but is not one. ${advice}`);
}
