import type { Session, SessionServicer } from '#actors/pocket/relay/chain/session-api.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { copyPrices, DEFAULT_PRICES } from '#chain/pricing/price.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Sessions } from '../route-picker.ts';

/** Presents the operator's URLs as a session that never ends. Each URL is a servicer that is its own owner. */
export class FixedSessions implements Sessions {
  readonly unansweredSinceMs = undefined;
  readonly #service: string;
  readonly #servicers: SessionServicer[];
  /** The picker keeps its seats with the session, and a seat belongs to one application. */
  readonly #byApplication = new Map<string, Session>();

  /** @param servicers 40 hex digits each */
  constructor(service: string, servicers: readonly string[]) {
    this.#service = service;
    this.#servicers = servicers.map(toActor);
  }

  cached(application: string, service: string): Session | undefined {
    if (service !== this.#service) return undefined;
    return this.#byApplication.get(application) ?? this.#begin(application);
  }

  async current(application: string, service: string): Promise<Session> {
    const session = this.cached(application, service);
    if (session !== undefined) return session;
    throw new CodedError('SESSION_EMPTY', `This gateway has URLs only for /v1/${this.#service}.`);
  }

  async hasEnded(): Promise<boolean> {
    return false;
  }

  /** Forgets the applications of an earlier configuration. */
  clear(): void {
    this.#byApplication.clear();
  }

  #begin(application: string): Session {
    const session = {
      session_id: new Uint8Array(),
      session_height: 0n,
      num_session_blocks: 0n,
      application: { ...toActor(application), gateways: [] },
      servicers: this.#servicers,
      fishermen: [],
      target: null,
      prices: copyPrices(DEFAULT_PRICES),
    };
    this.#byApplication.set(application, session);
    return session;
  }
}

function toActor(hex: string): SessionServicer {
  const address = fromHex(hex);
  return {
    address,
    output_addr: address,
    public_key: new Uint8Array(),
    chains: [],
    service_url: hex,
    staked_amount: 0n,
  };
}
