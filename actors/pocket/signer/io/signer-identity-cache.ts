import { readFileSync } from 'node:fs';
import type { Logger } from 'pino';
import * as z from 'zod';
import { decodeCertificate } from '#chain/consensus/certificate.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import type { Identity } from '../core/remote-wire.ts';

const schema = z.strictObject({
  version: z.literal(1),
  /** The value of `signer.remote` when this was cached. A different signer may have a different key. */
  remote: z.string(),
  public_key: z.string().regex(/^[0-9a-f]{64}$/),
  /** The last certificate issued; empty for none. */
  certificate: z.string().regex(/^([0-9a-f]{2})*$/),
});

/**
 * Caches the remote signer's identity and the certificate that opens streams to other validators, so that a node can
 * start and follow the chain while the signer is unreachable. Nothing in it can be used to sign.
 */
export class SignerIdentityCache {
  readonly #path: string;
  readonly #remote: string;
  readonly #log: Logger;
  #identity: Identity | undefined;
  #certificate = new Uint8Array(0);

  /** @param path the cache file, which may not exist @param remote the configured `signer.remote` */
  constructor(path: string, remote: string, log: Logger) {
    this.#path = path;
    this.#remote = remote;
    this.#log = log;
    this.#read();
  }

  /** Undefined for a signer that was never reached. */
  get identity(): Identity | undefined {
    return this.#identity;
  }

  /** The last certificate issued, if it is for this peer ID and has not expired. */
  certificate(peerId: string, nowMs: number): { certificate: Uint8Array; expires_ms: number } | undefined {
    if (this.#certificate.length === 0) return undefined;
    const known = decodeCertificate(this.#certificate);
    if (known.peerId !== peerId || known.expiresMs <= nowMs) return undefined;
    return { certificate: this.#certificate, expires_ms: known.expiresMs };
  }

  /** Stores the identity that the signer reported. A changed key invalidates the cached certificate. */
  met({ publicKey, address }: Identity): void {
    if (this.#identity !== undefined && equalBytes(this.#identity.publicKey, publicKey)) return;
    this.#identity = { publicKey: Uint8Array.from(publicKey), address: Uint8Array.from(address) };
    this.#certificate = new Uint8Array(0);
    this.#write();
  }

  certified(certificate: Uint8Array): void {
    this.#certificate = Uint8Array.from(certificate);
    this.#write();
  }

  #read(): void {
    try {
      const { remote, public_key, certificate } = schema.parse(JSON.parse(readFileSync(this.#path, 'utf8')));
      if (remote !== this.#remote) return;
      const publicKey = fromHex(public_key);
      if (certificate !== '') decodeCertificate(fromHex(certificate));
      this.#identity = { publicKey, address: addressOf(publicKey) };
      this.#certificate = Uint8Array.from(fromHex(certificate));
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return;
      this.#log.warn(
        { file: this.#path, error: toErrorRecord(error) },
        'cannot read the cached identity of the remote signer',
      );
    }
  }

  #write(): void {
    const { publicKey } = this.#identity!;
    const document = {
      version: 1,
      remote: this.#remote,
      public_key: toHex(publicKey),
      certificate: toHex(this.#certificate),
    };
    try {
      writeFileAtomically(this.#path, `${JSON.stringify(document)}\n`, 0o600);
    } catch (error) {
      this.#log.warn(
        { file: this.#path, error: toErrorRecord(error) },
        'cannot cache the identity of the remote signer',
      );
    }
  }
}
