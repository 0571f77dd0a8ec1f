import { createHash } from 'node:crypto';
import type { Logger } from 'pino';
import { CodedError, toErrorRecord } from '../../errors.ts';
import { type Connection, connect } from './connect.ts';
import { VALKEY_ERRORS } from './errors.ts';
import { parseValkeyUrl, type ValkeyLocation } from './url.ts';

/** The interval between attempts to connect, and between checks of an open connection. */
const CHECK_MS = 1_000;

export type ValkeyErrorCode = keyof typeof VALKEY_ERRORS;

/** A Lua script, which the server runs atomically. */
export interface Script {
  readonly lua: string;
  readonly sha: string;
}

/** @param runsWhenFull by default, the server refuses a script before it starts if memory is full */
export function defineScript(body: string, { runsWhenFull = false } = {}): Script {
  const lua = `#!lua${runsWhenFull ? ' flags=allow-oom' : ''}\n${body}`;
  return { lua, sha: createHash('sha1').update(lua).digest('hex') };
}

/** A server refuses this if it is full or a replica. */
const CHECK = defineScript('return 1');

type Eviction = 'accept' | 'warn' | 'refuse';

/** A lost relay log costs its pay, and a fine if it was already claimed. */
const EVICTS = 'Valkey deletes keys when its memory is full: set maxmemory-policy to noeviction';

/** A connection to a Valkey or Redis server or cluster. It reconnects, and logs each outage and recovery once. */
export class Valkey {
  readonly #location: ValkeyLocation;
  readonly #log: Logger;
  readonly #eviction: Eviction;
  #connection: Connection | undefined;
  #problem: ValkeyErrorCode | null = null;
  /** In a cluster the check reaches only one node, so a problem ends only after an interval with no failed command. */
  #hasFailedSinceCheck = false;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  private constructor(location: ValkeyLocation, log: Logger, eviction: Eviction) {
    this.#eviction = eviction;
    this.#location = location;
    this.#log = log.child({ valkey: location.addresses.map(({ host, port }) => `${host}:${port}`).join() });
  }

  /**
   * Resolves after the first attempt to connect, even if it failed.
   * @param url valid by `valkeyUrlSchema`
   * @param eviction what to do about a server that deletes keys when its memory is full
   */
  static async open(url: string, log: Logger, eviction: Eviction = 'refuse'): Promise<Valkey> {
    const valkey = new Valkey(parseValkeyUrl(url)!, log, eviction);
    await valkey.#watch();
    return valkey;
  }

  /** Null while commands succeed. */
  get problem(): ValkeyErrorCode | null {
    return this.#problem;
  }

  /** Builds a key. A cluster keeps the keys of one group on one node, so that a script can use them together. */
  key(group: string, name: string): string {
    return `${this.#location.prefix}:{${group}}:${name}`;
  }

  /**
   * Runs a script. Strings in the result are Buffers.
   * @throws VALKEY_FULL (it did not run), VALKEY_UNAVAILABLE (it may have run)
   */
  async run<T>(
    script: Script,
    keys: readonly string[],
    values: readonly (string | number | Buffer)[] = [],
  ): Promise<T> {
    const client = this.#connection?.client;
    if (client === undefined) throw new CodedError('VALKEY_UNAVAILABLE', VALKEY_ERRORS.VALKEY_UNAVAILABLE);
    const rest = [keys.length, ...keys, ...values];
    try {
      return (await client.callBuffer('evalsha', [script.sha, ...rest]).catch((error: Error) => {
        if (!error.message.startsWith('NOSCRIPT')) throw error;
        return client.callBuffer('eval', [script.lua, ...rest]);
      })) as T;
    } catch (error) {
      const code = this.#report(error);
      throw new CodedError(code, VALKEY_ERRORS[code]);
    }
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#disconnect();
  }

  async #watch(): Promise<void> {
    if (this.#connection?.client.status === 'end') this.#disconnect();
    if (this.#connection === undefined) await this.#connect();
    if (this.#isClosed) return this.#disconnect();
    if (this.#connection !== undefined) await this.#check(this.#connection);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.#watch(), CHECK_MS).unref();
  }

  /** Takes the first address that accepts writes. */
  async #connect(): Promise<void> {
    let failure: unknown;
    for (const address of this.#location.addresses) {
      try {
        this.#connection = await connect(this.#location, address);
      } catch (error) {
        failure = error;
        continue;
      }
      if (this.#connection.canEvict && this.#eviction === 'refuse') {
        this.#disconnect();
        failure = new Error(EVICTS);
        continue;
      }
      this.#hasFailedSinceCheck = false;
      if (this.#connection.canEvict && this.#eviction === 'warn') this.#log.warn(EVICTS);
      return;
    }
    this.#report(failure);
  }

  async #check({ isCluster }: Connection): Promise<void> {
    try {
      await this.run(CHECK, [this.key('check', 'none')]);
      if (this.#problem !== null && !this.#hasFailedSinceCheck) {
        this.#problem = null;
        this.#log.info('Valkey recovered');
      }
      this.#hasFailedSinceCheck = false;
    } catch {
      // Without a connection, commands fail at once. On a silent one, each would wait for its timeout.
      if (!isCluster && this.#problem === 'VALKEY_UNAVAILABLE') this.#disconnect();
    }
  }

  #disconnect(): void {
    this.#connection?.client.disconnect();
    this.#connection = undefined;
  }

  #report(error: unknown): ValkeyErrorCode {
    const { message, code: cause } = toErrorRecord(error);
    const code = message.startsWith('OOM') ? 'VALKEY_FULL' : 'VALKEY_UNAVAILABLE';
    const reason = message.startsWith("Stream isn't writeable") ? 'The connection was closed.' : message || cause;
    if (code !== this.#problem && !this.#isClosed)
      this.#log.error({ code, reason }, code === 'VALKEY_FULL' ? 'Valkey is out of memory' : 'Valkey is unavailable');
    this.#problem = code;
    this.#hasFailedSinceCheck = true;
    return code;
  }
}
