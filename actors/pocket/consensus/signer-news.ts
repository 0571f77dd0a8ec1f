import type { Logger } from 'pino';
import type { Peer } from '../../../runtime/actor.ts';
import type { Clock } from '../../../runtime/clock.ts';
import { toErrorRecord } from '../../../runtime/errors.ts';
import type { ShownHeader, SignerProtocol } from '../../host/signer/protocol.ts';
import { decodeHeader, type Header } from '../chain/blocks/block.ts';
import type { ConsensusMessage } from '../chain/consensus/consensus.ts';
import { decodeValidatorSet } from '../chain/consensus/validators.ts';
import { equalBytes } from '../chain/encoding/hex.ts';
import type { PersistenceProtocol } from '../persistence/protocol.ts';
import { AWAY, persist } from './asking.ts';

/**
 * Certificates that wait for a signer that is away, or slower than blocks are fetched. Of more the oldest are left out: a
 * vote that only they tell of is below all that is signed by then.
 */
const MAX_WAITING = 64;
/**
 * How far below the tip a start looks for votes of the key. The certificate that decides a block leaves out the slowest third
 * of the validators; the one in the header after it has the late votes, too, and hardly ever misses the same one so often.
 */
const LOOKED_BACK = 16n;
/** A reachable signer applies a validator set change within milliseconds. */
const FOLLOW_TIMEOUT_MS = 1_000;
/** A chain that began with a snapshot has not got the changes before it. */
const UNFOLLOWED =
  'the signer does not follow a change of the validators: it signs nothing for which it needs their certificates. Put the file record.voters of its former home beside its record, or have this node take the chain anew while the signer is there';

export interface NewsParts {
  readonly signer: Peer<SignerProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly clock: Clock;
  readonly log: Logger;
  isWanted(): boolean;
}

/**
 * Tells the signer what it cannot see itself: which headers changed the set of validators, so that it can tell the
 * certificates of the new set, and which certificates name its key, so that it finds out when somebody else signs with it.
 */
export class SignerNews {
  readonly #parts: NewsParts;
  /** Ends when all that was shown before is shown: a change is believed on the one before it. */
  #last: Promise<void> = Promise.resolve();
  /** A turn of `follow` that has not begun: it will show all that there is by then. */
  #toFollow: Promise<void> | null = null;
  readonly #certificates: Uint8Array[] = [];
  #isWitnessing = false;
  #refuses = false;

  constructor(parts: NewsParts) {
    this.#parts = parts;
  }

  /** Shows every change that the chain has made since the signer was told last. */
  follow(): Promise<void> {
    this.#toFollow ??= this.#inTurn(async () => {
      this.#toFollow = null;
      const { signer, persistence } = this.#parts;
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

  /** Like `follow`, but does not wait for an unreachable signer: it refuses what it cannot verify, and the core retries. */
  async followBriefly(): Promise<void> {
    const { clock } = this.#parts;
    await Promise.race([this.follow(), new Promise<void>((resolve) => clock.after(FOLLOW_TIMEOUT_MS, resolve))]);
  }

  /** Reports committed blocks. The signer must know the next validator set before it is asked to sign at that height. */
  async onCommitted(headers: readonly Header[], commitQc: Uint8Array): Promise<void> {
    // A header carries its parent's certificate, including the late votes.
    for (const { quorumCertificate } of headers) if (quorumCertificate.length > 0) this.witness(quorumCertificate);
    this.witness(commitQc);
    const hasChange = headers.some(({ valSetHash, nextValSetHash }) => !equalBytes(valSetHash, nextValSetHash));
    if (hasChange) await this.followBriefly();
  }

  /** Shows a change that this node has proven without the blocks before it. */
  show(shown: ShownHeader): Promise<void> {
    return this.#inTurn(() => this.#show(shown));
  }

  /** Shows the certificate of a block, after those before it. */
  witness(qc: Uint8Array): void {
    this.#certificates.push(qc);
    if (this.#certificates.length > MAX_WAITING) this.#certificates.shift();
    if (!this.#isWitnessing) void this.#witnessAll();
  }

  /**
   * Shows the certificates with which the chain ends, newest first: a fresh record takes from the first one where the chain
   * is, so the others are left out where the tip's was not looked at.
   */
  async lookBack({ height, commitQc }: { height: bigint; commitQc: Uint8Array | null }): Promise<void> {
    if (commitQc === null || !(await this.#witness(commitQc))) return;
    for (const qc of (await this.#before(height)).reverse()) await this.#witness(qc);
  }

  /** Certificates of the blocks before a height, as the headers after them have them, ascending. */
  async #before(height: bigint): Promise<Uint8Array[]> {
    const { persistence, log } = this.#parts;
    const first = height > LOOKED_BACK ? height - LOOKED_BACK : 1n;
    const range = { from: first + 1n, count: Number(height - first) };
    try {
      const page = await this.#ask(() => persistence.ask('headers', range));
      return (page?.headers ?? []).map(({ header }) => decodeHeader(header).quorumCertificate);
    } catch (error) {
      log.warn({ error: toErrorRecord(error) }, 'the signer is not shown the certificates before the last one');
      return [];
    }
  }

  async #witnessAll(): Promise<void> {
    this.#isWitnessing = true;
    for (let qc = this.#certificates.shift(); qc; qc = this.#certificates.shift()) await this.#witness(qc);
    this.#isWitnessing = false;
  }

  /** Shows what this validator has said and the signer's record does not hold. */
  async recognize(message: ConsensusMessage): Promise<void> {
    const { type, height, round, step, blockHash, justify, signature } = message;
    const said = { type, height, round, step, blockHash, justify, signature };
    await this.#judged(() => this.#parts.signer.ask('recognize', said));
  }

  #witness(qc: Uint8Array): Promise<boolean> {
    return this.#judged(() => this.#parts.signer.ask('witness', { qc }));
  }

  /** @returns false if the signer has not looked at it */
  async #judged(show: () => Promise<{ ok: boolean }>): Promise<boolean> {
    try {
      const answer = await this.#ask(show);
      if (answer?.ok === false) this.#noteRefusal();
      return answer !== null;
    } catch (error) {
      const { log } = this.#parts;
      log.warn({ error: toErrorRecord(error) }, 'the signer could not look at what its key is seen to have signed');
      return false;
    }
  }

  #noteRefusal(): void {
    if (!this.#refuses) {
      this.#parts.log.error('the signer refuses to sign from now on: see its log, and potoroo signer status');
    }
    this.#refuses = true;
  }

  async #show({ header, commitQc, validators }: ShownHeader): Promise<void> {
    const { signer } = this.#parts;
    const voters = validators.map(({ address, publicKey, power }) => ({ address, publicKey, power }));
    await this.#ask(() => signer.ask('trust', { header, commitQc, validators: voters }));
  }

  /** One after the other. What fails for good is logged: the signer then refuses certificates of the new set. */
  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#last = this.#last.then(work).catch((error: unknown) => {
      this.#parts.log.error({ error: toErrorRecord(error) }, UNFOLLOWED);
    });
    return this.#last;
  }

  #ask<T>(once: () => Promise<T>): Promise<T | null> {
    return persist(this.#parts.clock, () => this.#parts.isWanted(), once, AWAY);
  }
}
