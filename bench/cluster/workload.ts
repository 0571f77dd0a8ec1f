import { hash } from 'node:crypto';
import { ed25519 } from '@noble/curves/ed25519.js';
import { addressOf } from '#chain/encoding/address.ts';
import { hasRule, LATEST_VERSION } from '#chain/governance/versions.ts';
import type { SignedTransaction, TransferSupply } from '#load/generator/plan.ts';
import { NONCE_CHARACTERS, TransferTemplate } from '#load/generator/transfer-template.ts';

export const NETWORK_ID = 'localnet-00000000';
/** A little less than the default replay window, because nodes differ by a few blocks. */
export const VALID_BLOCKS = 950n;
/** Twice the default fee, as the client sets it. */
const MAX_FEE = 20_000n;
const ADDRESS_BYTES = 20;
const POINT_BYTES = 32;

export const WORKLOAD_OPTIONS = {
  /** The accounts that send and receive the transfers. */
  accounts: 100_000,
};

/** The options of an unthrottled load. */
export const SATURATION_OPTIONS = {
  /** The uncommitted transfers that it maintains. */
  pending: 8_000,
};

/** Writes transfers in the format of one system. */
export interface TransferEncoder {
  /** Returns the bytes to sign, which the next call overwrites. */
  fill(transfer: { index: number; height: bigint; sender: number; recipient: number }): Buffer;
  /** Completes the transfer of the last `fill`. */
  seal(publicKey: Uint8Array, signature: Uint8Array): SignedTransaction;
}

/**
 * Accounts that send transfers in turn, each time to a random one.
 *
 * A transfer is signed when it is needed, because its expiry follows the chain. Ordinary signing would take a fifth of
 * the machine. So each account has a small number as its secret scalar, and one fixed signature nonce, which leaves a
 * hash and a multiplication. These keys are not secret, but verifying their signatures costs as much as any others.
 */
export class Workload {
  readonly accounts: number;
  /** Point n is n + 1 times the base point. Each account has two: its public key and the R of its signatures. */
  readonly #points: Buffer;
  readonly #addresses: Buffer;
  readonly #hasMaxFee: boolean;
  /** What Ed25519 hashes: R, the public key and the signed bytes. Each transfer overwrites it, and the signature. */
  #challenge = Buffer.alloc(0);
  readonly #signature = Buffer.alloc(2 * POINT_BYTES);

  constructor(accounts: number, protocolVersion: number = LATEST_VERSION) {
    this.#hasMaxFee = hasRule(protocolVersion, 'memoAndMaxFee');
    this.accounts = accounts;
    this.#points = multiplesOfBase(2 * accounts);
    this.#addresses = Buffer.concat(Array.from({ length: accounts }, (_, at) => addressOf(this.publicKey(at))));
  }

  address(account: number): Buffer {
    return this.#addresses.subarray(account * ADDRESS_BYTES, (account + 1) * ADDRESS_BYTES);
  }

  publicKey(account: number): Buffer {
    return this.#point(2 * account);
  }

  /** The transfers in order, from the given index. Every new chain gets the same senders and recipients. */
  supply(first = 0, encoder: TransferEncoder = potorooEncoder(this, this.#hasMaxFee)): TransferSupply {
    let index = first;
    return { next: (height) => this.#sign(index++, height, encoder) };
  }

  #sign(index: number, height: bigint, encoder: TransferEncoder): SignedTransaction {
    const sender = index % this.accounts;
    const [publicKey, r] = [this.publicKey(sender), this.#point(2 * sender + 1)];
    const signed = encoder.fill({ index, height, sender, recipient: scramble(index) % this.accounts });
    if (this.#challenge.length !== 2 * POINT_BYTES + signed.length) {
      this.#challenge = Buffer.alloc(2 * POINT_BYTES + signed.length);
    }
    const [challenge, signature] = [this.#challenge, this.#signature];
    challenge.set(r);
    challenge.set(publicKey, POINT_BYTES);
    challenge.set(signed, 2 * POINT_BYTES);
    const k = BigInt(`0x${Buffer.from(hash('sha512', challenge), 'hex').reverse().toString('hex')}`);
    const secret = BigInt(2 * sender + 1);
    const s = (secret + 1n + k * secret) % ed25519.Point.Fn.ORDER;
    signature.set(r);
    signature.set(Buffer.from(s.toString(16).padStart(64, '0'), 'hex').reverse(), POINT_BYTES);
    return encoder.seal(publicKey, signature);
  }

  #point(index: number): Buffer {
    return this.#points.subarray(index * POINT_BYTES, (index + 1) * POINT_BYTES);
  }
}

function potorooEncoder(workload: Workload, hasMaxFee: boolean): TransferEncoder {
  const limit = hasMaxFee && { maxFee: MAX_FEE };
  const templateAt = (height: bigint): TransferTemplate =>
    new TransferTemplate({ networkId: NETWORK_ID, validUntilHeight: height + VALID_BLOCKS, ...limit });
  let [templateHeight, template] = [0n, templateAt(0n)];
  return {
    fill({ index, height, sender, recipient }) {
      if (height !== templateHeight) [templateHeight, template] = [height, templateAt(height)];
      const nonce = String(index).padStart(NONCE_CHARACTERS, '0');
      return template.fill(workload.address(sender), workload.address(recipient), nonce);
    },
    seal: (publicKey, signature) => template.seal(publicKey, signature),
  };
}

function multiplesOfBase(count: number): Buffer {
  const { Point } = ed25519;
  const points = [Point.BASE];
  while (points.length < count) points.push(points.at(-1)!.add(Point.BASE));
  const inverses = Point.Fp.invertBatch(points.map(({ Z }) => Z));
  return Buffer.concat(points.map((point, at) => Point.fromAffine(point.toAffine(inverses[at])).toBytes()));
}

/** Spreads consecutive numbers evenly over 32 bits. */
function scramble(index: number): number {
  const mixed = Math.imul(index ^ (index >>> 16), 0x9e37_79b1);
  return Math.imul(mixed ^ (mixed >>> 15), 0x9e37_79b1) >>> 0;
}
