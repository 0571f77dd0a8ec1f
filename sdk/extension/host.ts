import { setMaxListeners } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { checkArgument } from '#api/client/errors.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { ExtensionStart } from '#nodes/extensions/extensions.ts';
import type { Behaviour, Context } from '#runtime/actor/actor.ts';
import { CodedError, INTERNAL_ERROR, toErrorRecord } from '#runtime/errors.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import type { Client } from '../client/client.ts';
import { checkFilter } from './filter.ts';
import { Follower } from './follower.ts';
import type { Extension, Hooks } from './load.ts';
import { createOwnClient } from './own-client.ts';
import type { StoredEvent } from './types.ts';

const MAX_FOLLOWS = 16;
/** The message of the last crash is part of every status of the node. */
const MAX_MESSAGE_CHARACTERS = 2_000;

type HostContext = Pick<
  Context<Protocol, ExtensionStart>,
  'config' | 'incarnation' | 'clock' | 'log' | 'watchHandlers' | 'fail'
>;

/** The actor that runs a user's extension. */
export class ExtensionHost implements Behaviour<Protocol> {
  readonly tell = {};
  readonly ask = {};
  readonly #context: HostContext;
  readonly #load: (path: string) => Promise<Extension>;
  readonly #client: Client;
  readonly #directory: string;
  readonly #started = Promise.withResolvers<void>();
  readonly #follows = new Map<string, Promise<void>>();
  readonly #ending = new AbortController();
  #hooks: Hooks | undefined;
  #hasFailed = false;

  constructor(context: HostContext, load: (path: string) => Promise<Extension>) {
    const { config } = context;
    this.#context = context;
    this.#load = load;
    this.#client = createOwnClient(config);
    this.#directory = homeLayout(config.home).extension(config.name);
    // Every `follow` listens to this signal.
    setMaxListeners(0, this.#ending.signal);
  }

  /**
   * The user's code first runs here, where the watchdog already covers it and no other actor waits for it. A failure
   * ends the thread instead of rejecting, so that the crash report has its stack trace.
   */
  ready(): Promise<void> {
    this.#start().catch((error: unknown) => this.#fail(error));
    return this.#started.promise;
  }

  async stop(): Promise<void> {
    this.#ending.abort();
    await Promise.all(this.#follows.values());
    try {
      await this.#hooks?.stop?.();
    } catch (error) {
      this.#context.log.error({ err: error }, 'the stop() of the extension failed');
    }
  }

  async #start(): Promise<void> {
    const { config, incarnation, log } = this.#context;
    const directory = join(this.#directory, 'data');
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const context = {
      config: config.config,
      incarnation,
      log,
      directory,
      client: this.#client,
      follow: (filter: unknown, handler: unknown) => this.#follow(filter, handler),
      fail: (error: unknown) => this.#fail(error),
      ...WITHOUT_PEERS,
    };
    this.#hooks = await (await this.#load(config.module)).start(context);
    await this.#hooks?.ready?.();
    if (!this.#hasFailed) this.#started.resolve();
  }

  #follow(given: unknown, handler: unknown): void {
    const filter = checkFilter(given);
    checkArgument(typeof handler === 'function', 'the second argument of follow', 'a function');
    checkArgument(
      !this.#follows.has(filter.name),
      'filter.name',
      'different for each follow, because it names the cursor',
    );
    checkArgument(this.#follows.size < MAX_FOLLOWS, 'follow', `called at most ${MAX_FOLLOWS} times`);
    const { config, clock, log } = this.#context;
    const follower = new Follower({
      filter,
      handler: handler as (event: StoredEvent) => unknown,
      client: this.#client,
      home: config.home,
      directory: this.#directory,
      clock,
      log,
      hangs: this.#context.watchHandlers!({ limitMs: filter.handlerTimeoutMs, from: 'start' }),
      signal: this.#ending.signal,
      hasFailed: () => this.#hasFailed,
    });
    this.#follows.set(
      filter.name,
      follower.run(this.#started.promise).catch((error: unknown) => this.#fail(error)),
    );
  }

  #fail(error: unknown): void {
    this.#hasFailed = true;
    this.#ending.abort();
    this.#context.fail(toCrashReason(error));
  }
}

/** An actor of `potoroo/actors` finds what it would as the only child of a supervisor. */
const WITHOUT_PEERS = {
  emit: () => true,
  room: async () => undefined,
  peer(): never {
    throw new CodedError('ACTOR_UNKNOWN', 'An extension has no peers. Use `client` and `follow`.');
  },
};

/** Makes any thrown value fit for the node's reports. An error without a code is no bug of the node. */
export function toCrashReason(thrown: unknown): CodedError {
  const error = thrown instanceof Error ? thrown : new Error(inspect(thrown));
  const { code, message } = toErrorRecord(error);
  const isCoded = code !== INTERNAL_ERROR && /^\w{1,64}$/.test(code);
  const text = String(message).slice(0, MAX_MESSAGE_CHARACTERS);
  const reason = new CodedError(isCoded ? code : 'EXTENSION_FAILED', text);
  reason.stack = error.cause instanceof Error ? `${error.stack}\nCaused by ${error.cause.stack}` : String(error.stack);
  return reason;
}
