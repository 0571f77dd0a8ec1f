import type { Logger } from 'pino';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { ShownHeader, SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import { decodeHeader, type Header } from '#chain/blocks/block.ts';
import { changesValidators } from '#chain/blocks/validator-changes.ts';
import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import { decodeValidatorSet } from '#chain/consensus/validators.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import { retryWhileWanted, UNAVAILABLE_CODES } from './requests.ts';

/**
 * The most certificates queued for a signer that is unreachable or slower than block sync. The oldest are dropped: any
 * vote in them is below everything that is signed by then.
 */
const MAX_WAITING = 64;
/**
 * How many blocks below the tip are searched at startup for votes by this key. A commit QC omits the slowest third of
 * the validators, but the copy in the next header includes late votes and rarely omits one validator this often.
 */
const LOOKBACK_BLOCKS = 16n;
/** A reachable signer applies a validator set change within milliseconds. */
const FOLLOW_TIMEOUT_MS = 1_000;
/** A node that was restored from a snapshot may lack earlier validator set changes until a peer serves them. */
const UNFOLLOWED =
  'the signer cannot verify a validator set change and refuses certificates of the new set. Connect to a peer that has all changes, or copy record.voters from its previous home directory next to its record';

export interface SignerUpdatesOptions {
  readonly signer: Peer<SignerProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly clock: Clock;
  readonly log: Logger;
  isWanted(): boolean;
}

/**
 * Keeps the signer informed about the chain. Headers that change the validator set let it verify the certificates of
 * the new set. Commit QCs let it detect that another process is signing with its key.
 */
export class SignerUpdates {
  readonly #options: SignerUpdatesOptions;
  /** Validator set changes. Each one is verified against the one before it. */
  readonly #queue = new SerialQueue();
  /** A queued `follow` that has not started yet. It will send every change that exists by then. */
  #toFollow: Promise<void> | null = null;
  /** The limited wait for it. Callers share it, because each race would be retained until the signer is back. */
  #briefWait: Promise<void> | null = null;
  readonly #certificates: Uint8Array[] = [];
  #isWitnessing = false;
  #refuses = false;

  constructor(options: SignerUpdatesOptions) {
    this.#options = options;
  }

  /** Sends every validator set change that the signer has not seen yet. */
  follow(): Promise<void> {
    this.#toFollow ??= this.#enqueue(async () => {
      this.#toFollow = null;
      this.#briefWait = null;
      const { signer, persistence } = this.#options;
      let from = (await this.#ask(() => signer.ask('voters', {})))?.from;
      while (from !== undefined) {
        const at = from;
        const page = await this.#ask(() => persistence.ask('changes', { from: at }));
        for (const { header, commitQc, validators } of page?.headers ?? []) {
          await this.#show({ header, commitQc, validators: [...decodeValidatorSet(validators).list] });
        }
        from = page?.next ?? undefined;
      }
    });
    return this.#toFollow;
  }

  /** Like `follow`, without waiting for an unreachable signer. It refuses unknown sets, and the core retries. */
  followBriefly(): Promise<void> {
    const { clock } = this.#options;
    this.#briefWait ??= Promise.race([
      this.follow(),
      new Promise<void>((resolve) => clock.after(FOLLOW_TIMEOUT_MS, resolve)),
    ]);
    return this.#briefWait;
  }

  /** Reports committed blocks. The signer must know the next validator set before it signs at that height. */
  async onCommitted(headers: readonly Header[]): Promise<void> {
    if (headers.some(changesValidators)) await this.followBriefly();
  }

  /** Queues the commit QC of a block for the signer. */
  witness(qc: Uint8Array): void {
    this.#certificates.push(qc);
    if (this.#certificates.length > MAX_WAITING) this.#certificates.shift();
    if (!this.#isWitnessing) void this.#witnessAll();
  }

  /**
   * Sends the most recent commit QCs, newest first. A new record takes the chain height from the first one, so the
   * others are skipped if the signer did not process the tip's.
   */
  async lookBack({ height, commitQc }: { height: bigint; commitQc: Uint8Array | null }): Promise<void> {
    if (commitQc === null || !(await this.#witness(commitQc))) return;
    for (const qc of (await this.#before(height)).reverse()) await this.#witness(qc);
  }

  /** The commit QCs of the blocks before a height, taken from the headers that follow them, in ascending order. */
  async #before(height: bigint): Promise<Uint8Array[]> {
    const { persistence, log } = this.#options;
    const first = height > LOOKBACK_BLOCKS ? height - LOOKBACK_BLOCKS : 1n;
    const range = { from: first + 1n, count: Number(height - first) };
    try {
      const page = await this.#ask(() => persistence.ask('headers', range));
      return (page?.headers ?? []).map(({ header }) => decodeHeader(header).quorumCertificate);
    } catch (error) {
      log.warn({ error: toErrorRecord(error) }, 'cannot load recent certificates for the signer');
      return [];
    }
  }

  async #witnessAll(): Promise<void> {
    this.#isWitnessing = true;
    for (let qc = this.#certificates.shift(); qc; qc = this.#certificates.shift()) await this.#witness(qc);
    this.#isWitnessing = false;
  }

  /** Sends a message of this validator that is missing from the signer's record. */
  async recognize(message: ConsensusMessage): Promise<void> {
    const { type, height, round, step, blockHash, justify, signature } = message;
    const signed = { type, height, round, step, blockHash, justify, signature };
    await this.#check(() => this.#options.signer.ask('recognize', signed));
  }

  #witness(qc: Uint8Array): Promise<boolean> {
    return this.#check(() => this.#options.signer.ask('witness', { qc }));
  }

  /** @returns false if the signer did not process the request */
  async #check(show: () => Promise<{ ok: boolean }>): Promise<boolean> {
    try {
      const answer = await this.#ask(show);
      if (answer?.ok === false) this.#noteRefusal();
      return answer !== null;
    } catch (error) {
      const { log } = this.#options;
      log.warn({ error: toErrorRecord(error) }, 'signer failed to check a signature made with its key');
      return false;
    }
  }

  #noteRefusal(): void {
    if (!this.#refuses) {
      this.#options.log.error('signer has stopped signing: see its log and run `potoroo signer status`');
    }
    this.#refuses = true;
  }

  async #show({ header, commitQc, validators }: ShownHeader): Promise<void> {
    const { signer } = this.#options;
    const voters = validators.map(({ address, publicKey, power }) => ({ address, publicKey, power }));
    await this.#ask(() => signer.ask('trust', { header, commitQc, validators: voters }));
  }

  /** Runs tasks in order. A permanent failure is logged, and the signer then refuses certificates of the new set. */
  #enqueue(work: () => Promise<void>): Promise<void> {
    return this.#queue.run(work).catch((error: unknown) => {
      this.#options.log.error({ error: toErrorRecord(error) }, UNFOLLOWED);
    });
  }

  #ask<T>(once: () => Promise<T>): Promise<T | null> {
    return retryWhileWanted(this.#options.clock, () => this.#options.isWanted(), once, UNAVAILABLE_CODES);
  }
}
