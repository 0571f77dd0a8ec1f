import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { Clock } from '../../../runtime/clock.ts';
import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import type { Random } from '../../../runtime/random.ts';
import { RateLimiter } from '../../../runtime/rate-limiter.ts';
import { fromHex, toHex } from '../chain/encoding/hex.ts';
import { countComputeUnits } from '../chain/relays/price.ts';
import { encodeHttpRequest, type HttpRequest, type HttpResponse } from '../chain/relays/relay.ts';
import type { LoadedKey } from '../keys/keystore.ts';
import type { Session } from '../node-api/session-api.ts';
import { ServicerBackoff } from './core/backoff.ts';
import { classifyRequest, findResponseFault } from './core/json-rpc.ts';
import { GATEWAY_ERRORS } from './errors.ts';
import type { BatchSender, Route } from './io/batch-sender.ts';
import type { SessionCache } from './io/session-cache.ts';
import type { GatewayMetrics } from './metrics.ts';

/** Attempts per request. Each goes to a servicer with a different owner. */
const MAX_TRIES = 3;
/** These codes usually mean that the session has changed, so they do not count as a servicer failure at first. */
const SESSION_CODES: ReadonlySet<string> = new Set(['RELAY_SESSION_OVER', 'RELAY_SESSION_UNKNOWN']);
const PAUSE_MS = 100;
/** Warnings about blocked servicer addresses. The metric counts every attempt. */
const WARNING_RATE = { perSecond: 1 / 60, burst: 5 };

export interface RelayerOptions {
  readonly sessions: SessionCache;
  readonly sender: BatchSender;
  readonly keys: readonly LoadedKey[];
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly timeoutMs: number;
}

/** Relays a request to a servicer, and retries with another one if that fails. */
export class Relayer {
  readonly #parts: RelayerOptions;
  readonly #standing = new ServicerBackoff();
  readonly #warnings = new RateLimiter(WARNING_RATE, 1);

  constructor(parts: RelayerOptions) {
    this.#parts = parts;
  }

  /** @param application the paying application, 40 hex digits. @throws GATEWAY_NO_SESSION, GATEWAY_NO_ANSWER */
  async relay(application: string, service: string, request: HttpRequest): Promise<HttpResponse> {
    const { clock, sessions, sender, metrics, timeoutMs } = this.#parts;
    const kind = classifyRequest(request);
    const payload = encodeHttpRequest(request);
    const units = countComputeUnits(request.body);
    const untilMs = clock.monotonicMs() + timeoutMs;
    const tried = new Set<string>();
    /** For each servicer that has rejected a session: the height of that session. */
    const rejections = new Map<string, bigint>();
    /** The last faulty response. It is returned if no servicer does better. */
    let fallback: HttpResponse | undefined;
    let reason = 'no servicer is available';
    while (tried.size < MAX_TRIES && clock.monotonicMs() < untilMs) {
      const session = await this.#session(application, service, untilMs);
      const route = this.#route(session, service, tried, rejections);
      if (route === undefined) break;
      const name = `${service} ${toHex(route.servicer.address)}`;
      const outcome = await sender.send(route, payload, units);
      const fault = 'response' in outcome ? findResponseFault(kind, outcome.response) : outcome.reason;
      if ('response' in outcome && fault === null) {
        this.#standing.recordSuccess(name);
        // The session was open after all, so the servicers that rejected it are at fault.
        for (const [other, height] of rejections) {
          if (other !== name && height === session.session_height)
            this.#standing.recordFailure(other, clock.monotonicMs());
        }
        return outcome.response;
      }
      metrics.failures.inc({ reason: 'response' in outcome ? 'ANSWER_FAULTY' : outcome.reason });
      reason = fault ?? reason;
      if (SESSION_CODES.has(reason)) {
        rejections.set(name, session.session_height);
        sessions.invalidate(application, session, service);
        await pause(PAUSE_MS);
        continue;
      }
      if (reason === 'HTTP_ADDRESS_BLOCKED') this.#warnBlocked(route);
      this.#standing.recordFailure(name, clock.monotonicMs());
      tried.add(toHex(route.servicer.output_addr));
      if ('response' in outcome) fallback = outcome.response;
      if (!kind.isRepeatable && ('response' in outcome || outcome.mayBeDone)) break;
    }
    if (fallback !== undefined) return fallback;
    throw new CodedError('GATEWAY_NO_ANSWER', `${GATEWAY_ERRORS.GATEWAY_NO_ANSWER} Last failure: ${reason}`);
  }

  #warnBlocked({ servicer }: Route): void {
    const { log, clock } = this.#parts;
    if (!this.#warnings.take('', 1, clock.monotonicMs())) return;
    log.warn(
      { servicer: toHex(servicer.address), url: servicer.service_url },
      'skipped a servicer with a non-public address; if you trust it, add it to gateway.allowed_private_addresses',
    );
  }

  /** Retries until the deadline while the node is unreachable, because it may be restarting. */
  async #session(application: string, service: string, untilMs: number): Promise<Session> {
    const { sessions, clock } = this.#parts;
    for (;;) {
      try {
        return await sessions.current(application, service);
      } catch (error) {
        const { code, message } = toErrorRecord(error);
        const isTransient = code.startsWith('HTTP_') && clock.monotonicMs() < untilMs;
        if (!isTransient) {
          throw new CodedError('GATEWAY_NO_SESSION', `${GATEWAY_ERRORS.GATEWAY_NO_SESSION} ${code}: ${message}`);
        }
        await pause(PAUSE_MS);
      }
    }
  }

  /** @param tried output addresses of the owners that have already failed. @throws GATEWAY_NO_SESSION */
  #route(
    session: Session,
    service: string,
    tried: ReadonlySet<string>,
    rejections: ReadonlyMap<string, bigint>,
  ): Route | undefined {
    const { keys, clock, random } = this.#parts;
    const allowed = [session.application.address, ...session.application.gateways].map(toHex);
    const key = keys.find(({ address }) => allowed.includes(address));
    if (key === undefined) {
      const application = toHex(session.application.address);
      const own = keys.map(({ address }) => address).join(', ');
      throw new CodedError(
        'GATEWAY_NO_SESSION',
        `Application ${application} had not delegated to this gateway (${own}) when the session began. A delegation takes effect in the next session. If there is none yet, run \`potoroo application delegate\`.`,
      );
    }
    const others = session.servicers.filter(({ output_addr }) => !tried.has(toHex(output_addr)));
    const nameOf = ({ address }: Session['servicers'][number]): string => `${service} ${toHex(address)}`;
    const willing = others.filter((one) => rejections.get(nameOf(one)) !== session.session_height);
    const candidates = willing.length > 0 ? willing : others;
    const servicer = this.#standing.choose(candidates, nameOf, clock.monotonicMs(), random.fraction());
    return servicer && { session, service, servicer, signer: { publicKey: fromHex(key.publicKey), seed: key.seed } };
  }
}
