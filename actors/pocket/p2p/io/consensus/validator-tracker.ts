import type { Logger } from 'pino';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { Validator, ValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { Random } from '#runtime/random.ts';
import { backoffMs } from '#runtime/util/backoff.ts';

export interface ValidatorTrackerOptions {
  readonly persistence: Peer<PersistenceProtocol>;
  /** The genesis validators, used until persistence responds. */
  readonly genesis: ValidatorSet;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  changed(): void;
}

/** Tracks the validator set. The previous set also counts, because either side may be one block behind. */
export class ValidatorTracker {
  readonly #options: ValidatorTrackerOptions;
  #current: ReadonlySet<string>;
  #previous: ReadonlySet<string>;
  /** The last committed height seen, or null if unknown. */
  #height: bigint | null = null;
  #failures = 0;
  #asking = false;
  #stopped = false;
  #cancel: () => void = () => undefined;

  constructor(options: ValidatorTrackerOptions) {
    this.#options = options;
    this.#current = new Set(options.genesis.list.map(({ address }) => toHex(address)));
    this.#previous = this.#current;
  }

  /** True for the hex address of a validator of the next height, or of the set before. */
  has(address: string): boolean {
    return this.#current.has(address) || this.#previous.has(address);
  }

  /** True for the hex address of a validator of the next height. */
  isCurrent(address: string): boolean {
    return this.#current.has(address);
  }

  /** Hex addresses of the validators of the next height, in order. */
  get current(): string[] {
    return [...this.#current].sort();
  }

  /** Requests the tip from persistence, retrying until it responds. */
  start(): void {
    if (this.#asking || this.#stopped) return;
    this.#asking = true;
    void this.#ask();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  /** Reports a committed block. @param validators the new validator set, or null if it is unchanged */
  committed(height: bigint, validators: readonly Validator[] | null): void {
    const isNext = this.#height !== null && height === this.#height + 1n;
    this.#height = height;
    if (validators !== null) this.#enter(validators);
    // Changes during the gap were missed.
    else if (!isNext) this.start();
  }

  async #ask(): Promise<void> {
    const { persistence, clock, random, log } = this.#options;
    try {
      const { height, voters, validators } = await persistence.ask('tip', {});
      if (this.#stopped) return;
      this.#asking = false;
      this.#failures = 0;
      if (this.#height !== null && height < this.#height) return;
      this.#height = height;
      this.#enter(voters);
      this.#enter(validators);
    } catch (error) {
      if (this.#stopped) return;
      log.debug(toErrorRecord(error), 'could not load the validator set; retrying');
      this.#cancel = clock.after(backoffMs(this.#failures++, random.fraction()), () => void this.#ask());
    }
  }

  #enter(validators: readonly Validator[]): void {
    const next = new Set(validators.map(({ address }) => toHex(address)));
    if (next.size === this.#current.size && next.isSubsetOf(this.#current)) return;
    this.#previous = this.#current;
    this.#current = next;
    this.#options.changed();
  }
}
