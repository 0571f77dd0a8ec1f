import type { Logger } from 'pino';
import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { Random } from '#runtime/random.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import { STEP_CHECK_MS } from '#runtime/util/wall-clock.ts';

/** Fraction of a certificate's lifetime after which it is renewed. The last third allows for a signer restart. */
const RENEW_AT = 2 / 3;

export interface CertificateOptions {
  readonly signer: Peer<SignerProtocol>;
  /** This node, or the sentry to be certified. */
  readonly peerId: string;
  readonly request: 'certify' | 'certifySentry';
  readonly ttlMs: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** The certificate was renewed. */
  renewed(certificate: Uint8Array): void;
}

/** Keeps a certificate of this node's key fresh, and retries while the signer is unavailable. */
export class CertificateManager {
  readonly #options: CertificateOptions;
  #certificate: Uint8Array | undefined;
  #expiresMs = 0;
  #address = '';
  #failures = 0;
  #stopped = false;
  #cancel: () => void = () => undefined;

  constructor(options: CertificateOptions) {
    this.#options = options;
  }

  /** Hex address of this node's validator key; empty while unknown. */
  get address(): string {
    return this.#address;
  }

  /** The certificate to present, whether or not its key is a validator's. Undefined if there is no valid one. */
  get current(): Uint8Array | undefined {
    return this.#expiresMs > this.#options.clock.now() ? this.#certificate : undefined;
  }

  start(): void {
    void this.#renew();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  async #renew(): Promise<void> {
    const { clock, random, log, ttlMs } = this.#options;
    try {
      const dueMs = await this.#fetch();
      if (this.#stopped) return;
      this.#failures = 0;
      this.#options.renewed(this.#certificate!);
      this.#renewAt(dueMs);
    } catch (error) {
      if (this.#stopped) return;
      // An unreachable remote signer is already logged.
      const level = this.#failures > 0 && hasCode(error, 'SIGNER_UNREACHABLE') ? 'debug' : 'warn';
      log[level]({ ...toErrorRecord(error), ttlMs }, 'could not get a certificate from the signer; retrying');
      this.#cancel = clock.after(backoffMs(this.#failures++, random.fraction()), () => void this.#renew());
    }
  }

  /** Expiry is in wall-clock time, which can jump forward. */
  #renewAt(dueMs: number): void {
    const { clock } = this.#options;
    const leftMs = dueMs - clock.now();
    this.#cancel = clock.after(Math.max(0, Math.min(leftMs, STEP_CHECK_MS)), () => {
      if (leftMs <= STEP_CHECK_MS) void this.#renew();
      else this.#renewAt(dueMs);
    });
  }

  /** Fetches a certificate and returns the wall-clock time of the next renewal. */
  async #fetch(): Promise<number> {
    const { signer, peerId, request, ttlMs, clock } = this.#options;
    const identity = await signer.ask('identity', {});
    this.#address = toHex(identity.address);
    const wantedMs = Math.floor(clock.now()) + ttlMs;
    // If a remote signer is unreachable, its last certificate is returned, which expires earlier.
    const { certificate, expires_ms } = await signer.ask(request, { peerId, expires_ms: wantedMs });
    // Copy it: a value from another thread is a view that would retain its whole frame.
    this.#certificate = Uint8Array.from(certificate);
    this.#expiresMs = expires_ms;
    return clock.now() + (expires_ms - clock.now()) * RENEW_AT;
  }
}
