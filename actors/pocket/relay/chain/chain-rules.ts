import { isDeepStrictEqual } from 'node:util';
import { listParams, listSessions } from '#api/routes/governance/governance.ts';
import { hashParams } from '#chain/governance/params-hash.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { type RelayRules, readRelayRules } from '#chain/relays/relay-rules.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { Caller } from './node-api.ts';

/** A network that predates relays has this parameter only from the height at which relays begin. */
const RELAYS_MARKER_PARAM = 'session_grace';
/** A genesis file can keep about 100 sessions open, and a session must be known for a while after it is settled. */
const REMEMBERED_SESSIONS = 256;

/** A client's copy of the parameters, and of the rules that each recent session began with. */
export class ChainRules {
  readonly #api: Caller;
  #current: RelayRules | undefined;
  #paramsHash: string | undefined;
  /** By first height, oldest first. */
  readonly #sessions = new BoundedMap<bigint, RelayRules>(REMEMBERED_SESSIONS);
  /** Sessions with equal parameters share one copy of them. */
  #lastRead: RelayRules | undefined;
  /** The height after the latest known session. */
  #nextStart = 0n;

  constructor(api: Caller) {
    this.#api = api;
  }

  /** The latest parameters; undefined until the node has responded and relays have begun. */
  get params(): Params | undefined {
    return this.#current?.params;
  }

  /** The rules of the session that starts at this height; undefined if no known session does. */
  ofSession(height: bigint): RelayRules | undefined {
    const current = this.#current;
    if (current === undefined || hasRule(current.version, 'governance')) return this.#sessions.get(height);
    return height % current.blocksPerSession === 0n ? current : undefined;
  }

  /** The session that contains a height; undefined if no known session does, and in protocol version 1. */
  sessionAt(height: bigint): { height: bigint; rules: RelayRules } | undefined {
    const found = [...this.#sessions].findLast(([start]) => start <= height);
    return found && height < found[0] + found[1].blocksPerSession ? { height: found[0], rules: found[1] } : undefined;
  }

  /**
   * Fetches what has changed, up to the session of the block after `height`.
   * @param paramsHash from the node's health. It has none while its database is busy.
   */
  async update(height: bigint, paramsHash: string | undefined): Promise<void> {
    const isStale = this.#current === undefined || (paramsHash ?? this.#paramsHash) !== this.#paramsHash;
    const current = isStale ? await this.#fetchCurrent() : this.#current;
    if (current !== undefined && hasRule(current.version, 'governance') && height + 1n >= this.#nextStart) {
      await this.#fetchSessions(current.params, height);
    }
    this.#current = current;
    // Another node may have given the parameters than the health. If they differ, the next block fetches them again.
    if (isStale) this.#paramsHash = current && hashParams(current.params);
  }

  async #fetchCurrent(): Promise<RelayRules | undefined> {
    const list = await this.#api.call(listParams);
    const params = new Map(list.map((one) => [one.parameter_name, one.parameter_value]));
    return params.has(RELAYS_MARKER_PARAM) ? readRelayRules(params, 0n) : undefined;
  }

  async #fetchSessions(params: Params, tip: bigint): Promise<void> {
    const isBehind = (result: unknown): boolean => (result as { height: number }).height < tip;
    const { sessions } = await this.#api.call(listSessions, undefined, { isBehind });
    for (const { session_height, params: own } of sessions) {
      const read = readRelayRules(new Map([...params, ...Object.entries(own)]), 0n);
      const rules = isDeepStrictEqual(read.params, this.#lastRead?.params) ? this.#lastRead! : read;
      this.#lastRead = rules;
      this.#sessions.set(BigInt(session_height), rules);
      this.#nextStart = BigInt(session_height) + rules.blocksPerSession;
    }
  }
}
