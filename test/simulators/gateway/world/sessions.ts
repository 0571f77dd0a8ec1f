import type { Session, SessionServicer } from '#actors/pocket/relay/chain/session-api.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { DEFAULT_PRICES } from '#chain/pricing/price.ts';
import { RandomSource } from '../../kit/random-source.ts';
import { isBilled, MIN_OWNERS, type WorldSettings } from './settings.ts';

export const SERVICE = '0021';
export const APPLICATION = 'ff'.repeat(20);

/** Stands in for `SessionCache`. Each byte of a servicer's address is the index of its backend. */
export class Sessions {
  /** The simulated node always answers. */
  readonly unansweredSinceMs = undefined;
  /** The servicers of each session so far. */
  readonly history: (readonly SessionServicer[])[] = [];
  readonly #servicers: SessionServicer[];
  /** This many servicers have their own owners, and are in every session. */
  readonly #fixed: number;
  #session: Session;

  constructor({ seed, profile, backends }: WorldSettings) {
    const random = RandomSource.of(seed, 'owners');
    this.#fixed = profile === 'chaos' ? 0 : MIN_OWNERS;
    const sharing = isBilled(profile) ? 0 : random.pick([0, 0, 0.5]);
    this.#servicers = Array.from({ length: backends }, (_, i) =>
      actorOf(i, i >= this.#fixed && random.happens(sharing) ? random.between(0, 2) : i),
    );
    this.history.push(this.#servicers);
    this.#session = {
      session_id: new Uint8Array(32),
      session_height: 1n,
      num_session_blocks: 1n,
      application: { ...actorOf(0, 0), address: fromHex(APPLICATION), gateways: [] },
      servicers: this.#servicers,
      fishermen: [],
      target: null,
      prices: DEFAULT_PRICES,
    };
  }

  rotate(random: RandomSource): void {
    const others = this.#servicers.slice(this.#fixed);
    const servicers = [
      ...this.#servicers.slice(0, this.#fixed),
      ...random.sample(others, Math.ceil(others.length / 2)),
    ];
    this.history.push(servicers);
    this.#session = { ...this.#session, session_height: this.#session.session_height + 1n, servicers };
  }

  cached(): Session {
    return this.#session;
  }

  async current(): Promise<Session> {
    return this.#session;
  }

  async hasEnded(session: Session): Promise<boolean> {
    return session !== this.#session;
  }
}

function actorOf(index: number, owner: number): SessionServicer {
  return {
    address: new Uint8Array(20).fill(index),
    public_key: new Uint8Array(32),
    chains: [SERVICE],
    service_url: `http://servicer-${index}.invalid`,
    staked_amount: 1n,
    output_addr: new Uint8Array(20).fill(0x80 + owner),
  };
}
