import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';

/** The clients of the last block get their replies first. A busy leader proposes sooner, and so asks only once. */
export const PROVE_AHEAD_AFTER_MS = 50;

/** All that a beacon proof depends on, besides the network. */
export interface BeaconTerms {
  readonly proposer: Uint8Array;
  readonly height: bigint;
  /** The parent's beacon. */
  readonly previous: Uint8Array;
}

interface Ahead {
  readonly terms: BeaconTerms;
  readonly cancel: () => void;
  proof: Uint8Array | null;
}

/**
 * Gets beacon proofs from the signer. A proof does not depend on the block's content, so a leader asks for it while it
 * waits for a transaction. The signer records nothing for a proof, so an unused one commits the key to nothing.
 */
export class BeaconProver {
  readonly #signer: Pick<Peer<SignerProtocol>, 'ask'>;
  readonly #clock: Clock;
  #ahead: Ahead | null = null;

  constructor(signer: Pick<Peer<SignerProtocol>, 'ask'>, clock: Clock) {
    this.#signer = signer;
    this.#clock = clock;
  }

  /** Requests the proof soon, in place of any earlier one. A failure is left for `prove` to meet and report. */
  prepare(terms: BeaconTerms, trace: string): void {
    this.reset();
    const cancel = this.#clock.after(PROVE_AHEAD_AFTER_MS, () => void this.#fill(ahead, trace));
    const ahead: Ahead = { terms, cancel, proof: null };
    this.#ahead = ahead;
  }

  /** A prepared proof is used once, so a proposal that fails because of it is repeated with a new one. */
  async prove(terms: BeaconTerms, trace: string): Promise<Uint8Array> {
    const ahead = this.#ahead;
    this.reset();
    return ahead?.proof && isSame(ahead.terms, terms) ? ahead.proof : this.#request(terms, trace);
  }

  /** Forgets the prepared proof, also if it is still on its way. */
  reset(): void {
    this.#ahead?.cancel();
    this.#ahead = null;
  }

  async #fill(ahead: Ahead, trace: string): Promise<void> {
    ahead.proof = await this.#request(ahead.terms, trace).catch(() => null);
  }

  async #request({ height, previous }: BeaconTerms, trace: string): Promise<Uint8Array> {
    return (await this.#signer.ask('beacon', { height, previous }, { trace })).proof;
  }
}

function isSame(a: BeaconTerms, b: BeaconTerms): boolean {
  return a.height === b.height && equalBytes(a.previous, b.previous) && equalBytes(a.proposer, b.proposer);
}
