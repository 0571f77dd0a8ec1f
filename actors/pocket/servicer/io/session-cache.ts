import type { MinerProtocol } from '#actors/pocket/miner/protocol.ts';
import type { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import type { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { fetchSession, OPEN_SESSION, type Session } from '#actors/pocket/relay/chain/session-api.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { RelayBatch } from '#chain/relays/relay.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { sessionWindows } from '#chain/relays/windows.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { FailureCache } from '#runtime/io/http/failure-cache.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { ServedSession, type SessionTerms } from '../core/served-session.ts';
import type { ServicerErrorCode } from '../errors.ts';
import { createServicerError } from '../errors.ts';
import { ApplicationFilter } from './application-filter.ts';

/** Cached sessions. Beyond this, the oldest is dropped. Failed lookups are cached separately and cannot evict these. */
const MAX_SESSIONS = 20_000;
/** Session lookups in progress. Batches that need another one are rejected. */
const MAX_LOOKUPS = 1_024;
/** A gateway may see a block before this servicer's node does. A batch waits this long for a node this close. */
const CATCH_UP_MS = 1_000;
const CATCH_UP_BLOCKS = 8n;
/** How long a failed lookup is cached. The members of a session never change, so those failures are cached longer. */
const TRANSIENT_FAILURE_MS = 5_000;
const PERMANENT_FAILURE_MS = 60_000;
const PERMANENT_CODES: ReadonlySet<string> = new Set(['RELAY_APPLICATION_UNKNOWN', 'RELAY_NOT_IN_SESSION']);

/** Maps the node's error codes to the servicer's. */
const NODE_CODES: ReadonlyMap<string, ServicerErrorCode> = new Map([
  ['RELAYS_NOT_BEGUN', 'RELAY_SESSION_UNKNOWN'],
  ['SESSION_APPLICATION_UNKNOWN', 'RELAY_APPLICATION_UNKNOWN'],
  ['SESSION_EMPTY', 'RELAY_NOT_IN_SESSION'],
]);

type SessionKey = Pick<RelayBatch, 'application' | 'service' | 'servicer' | 'sessionHeight'>;

export interface SessionCacheOptions {
  readonly api: NodeApi;
  readonly chain: ChainView;
  readonly miner: Peer<MinerProtocol>;
  readonly clock: Clock;
  readonly maxAgeMs: number;
  /** `servicer.relay_mining_volume_accuracy` */
  readonly volumeAccuracy: number;
}

/** Looks up each served session at the node once, and caches it. Its callers are not authenticated yet. */
export class SessionCache {
  readonly #options: SessionCacheOptions;
  readonly #cached = new BoundedMap<string, ServedSession>(MAX_SESSIONS);
  readonly #pending = new Map<string, Promise<ServedSession>>();
  readonly #failures = new FailureCache();
  readonly #applications: ApplicationFilter;

  constructor(options: SessionCacheOptions) {
    this.#options = options;
    this.#applications = new ApplicationFilter(options.api, options.clock);
  }

  /**
   * @throws RELAY_NODE_BEHIND, RELAY_SESSION_UNKNOWN, RELAY_SESSION_OVER, RELAY_APPLICATION_UNKNOWN,
   * RELAY_NOT_IN_SESSION, RELAY_SERVER_FULL
   */
  async getServedSession(key: SessionKey): Promise<ServedSession> {
    const { chain, maxAgeMs } = this.#options;
    // Right after the start, the node has not reported its height yet.
    if (chain.height < 0n) await chain.reached(0n, CATCH_UP_MS);
    if (chain.height < 0n || chain.ageMs > maxAgeMs) throw createServicerError('RELAY_NODE_BEHIND');
    const session = this.#cached.get(cacheKeyOf(key)) ?? (await this.#lookUp(key));
    if (chain.height >= session.lastHeight) throw createServicerError('RELAY_SESSION_OVER');
    return session;
  }

  /** The number of batches of a session that are still in progress. */
  underWay(key: SessionKey): number {
    return this.#cached.get(cacheKeyOf(key))?.underWay ?? 0;
  }

  async #lookUp(key: SessionKey): Promise<ServedSession> {
    const cacheKey = cacheKeyOf(key);
    await this.#requireOpenSession(key.sessionHeight);
    this.#failures.throwIfFailed(cacheKey, this.#options.clock.monotonicMs());
    if (!this.#pending.has(cacheKey) && !(await this.#applications.canLookUp(toHex(key.application)))) {
      throw createServicerError('RELAY_APPLICATION_UNKNOWN');
    }
    // Another batch may have started or finished the lookup while this one waited.
    const known = this.#cached.get(cacheKey) ?? this.#pending.get(cacheKey);
    if (known !== undefined) return known;
    if (this.#pending.size >= MAX_LOOKUPS) throw createServicerError('RELAY_SERVER_FULL');
    const lookup = this.#fetchAndCache(key, cacheKey);
    this.#pending.set(cacheKey, lookup);
    return lookup;
  }

  /** Rejects, without a node query, every height at which no session is being served. */
  async #requireOpenSession(height: bigint): Promise<void> {
    const { chain } = this.#options;
    if (chain.params === undefined) throw createServicerError('RELAY_NODE_BEHIND');
    if (height > chain.height + CATCH_UP_BLOCKS) throw createServicerError('RELAY_SESSION_UNKNOWN');
    await chain.reached(height - 1n, CATCH_UP_MS);
    if (height > chain.height + 1n) throw createServicerError('RELAY_SESSION_UNKNOWN');
    const { blocksPerSession: blocks, offsets } = this.#rulesOf(height);
    if (chain.height >= sessionWindows({ height, blocks }, offsets).graceEnd)
      throw createServicerError('RELAY_SESSION_OVER');
  }

  async #fetchAndCache(key: SessionKey, cacheKey: string): Promise<ServedSession> {
    try {
      const session = await this.#fetch(key);
      this.#dropEndedBefore(key.sessionHeight);
      this.#cached.set(cacheKey, session);
      return session;
    } catch (error) {
      const failure = toErrorRecord(error);
      const lifetimeMs = PERMANENT_CODES.has(failure.code) ? PERMANENT_FAILURE_MS : TRANSIENT_FAILURE_MS;
      this.#failures.add(cacheKey, failure, this.#options.clock.monotonicMs() + lifetimeMs);
      throw error;
    } finally {
      this.#pending.delete(cacheKey);
    }
  }

  /** A session with batches in progress stays, because the miner waits for those. */
  #dropEndedBefore(height: bigint): void {
    for (const [cacheKey, { lastHeight, underWay }] of this.#cached) {
      // Sessions are cached in about the order in which they end.
      if (lastHeight >= height) return;
      if (underWay === 0) this.#cached.delete(cacheKey);
    }
  }

  async #fetch({ servicer, application, service, sessionHeight }: SessionKey): Promise<ServedSession> {
    const { api, miner, volumeAccuracy } = this.#options;
    const session = await fetchSession(api, toHex(application), service, sessionHeight, OPEN_SESSION).catch(
      throwAsRefusal,
    );
    if (session.session_height !== sessionHeight) throw createServicerError('RELAY_SESSION_UNKNOWN');
    // Copies, because a view would keep the whole batch in memory.
    const logId = {
      servicer: Uint8Array.from(servicer),
      application: Uint8Array.from(application),
      service,
      sessionHeight,
    };
    const { units: loggedUnits } = await miner.ask('served', logId);
    return new ServedSession(termsOf(session), logId, this.#rulesOf(sessionHeight), { loggedUnits, volumeAccuracy });
  }

  #rulesOf(sessionHeight: bigint): RelayRules {
    const rules = this.#options.chain.sessionRules(sessionHeight);
    if (rules === undefined) throw createServicerError('RELAY_SESSION_UNKNOWN');
    return rules;
  }
}

function cacheKeyOf({ sessionHeight, service, application, servicer }: SessionKey): string {
  return `${sessionHeight} ${service} ${toHex(application)} ${toHex(servicer)}`;
}

function termsOf(session: Session): SessionTerms {
  const { session_id, session_height, num_session_blocks, application, servicers, prices, target } = session;
  return {
    id: session_id,
    height: session_height,
    blocks: num_session_blocks,
    prices,
    target,
    signers: [application.address, ...application.gateways],
    stake: application.staked_amount,
    services: application.chains.length,
    servicers: servicers.map(({ address }) => address),
  };
}

/** The node's message may contain its address or a local path, so only its code reaches the client. */
function throwAsRefusal(error: unknown): never {
  const { code } = toErrorRecord(error);
  const known = NODE_CODES.get(code);
  throw known === undefined ? createServicerError('RELAY_NODE_BEHIND', `(${code})`) : createServicerError(known);
}
