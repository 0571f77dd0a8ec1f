import type { RelayLogId } from '#actors/pocket/miner/protocol.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { Prices } from '#chain/pricing/price.ts';
import { decodeTarget, estimatedComputeUnits } from '#chain/pricing/relay-mining.ts';
import { claimCap, priceOfUnits } from '#chain/relays/payment.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { proveRelaySecret } from '#chain/relays/relay-secret.ts';
import { sessionWindows } from '#chain/relays/windows.ts';
import { createServicerError } from '../errors.ts';
import { selectBelowTarget } from './relay-selector.ts';

/** The parts of a session that a servicer needs. */
export interface SessionTerms {
  readonly id: Uint8Array;
  readonly height: bigint;
  readonly blocks: bigint;
  /** Addresses of the application and of its gateways. */
  readonly signers: readonly Uint8Array[];
  /** The application's stake in uPOKT. It is divided among `services` services. */
  readonly stake: bigint;
  readonly services: number;
  /** Addresses. */
  readonly servicers: readonly Uint8Array[];
  readonly prices: Prices;
  /** Null if every relay counts. */
  readonly target: Uint8Array | null;
}

/** What the allowance of a session depends on, besides the chain. */
interface AllowanceInputs {
  /** The compute units in the session's log, from before a restart. */
  readonly loggedUnits: bigint;
  /** `servicer.relay_mining_volume_accuracy` */
  readonly volumeAccuracy: number;
}

const MILLION = 1_000_000;

/** One servicer's view of a session: its signers, its last height, its allowance, and which relays count. */
export class ServedSession {
  readonly id: Uint8Array;
  readonly logId: RelayLogId;
  /** The session is no longer served once this block is committed. */
  readonly lastHeight: bigint;
  readonly prices: Prices;
  /** The most compute units that are served, whether or not their relays count. */
  readonly allowance: bigint;
  /** The number of batches in progress. */
  underWay = 0;
  readonly #signers: readonly Uint8Array[];
  readonly #target: Uint8Array | null;
  #secret: Uint8Array | undefined;
  #units: bigint;

  /** @throws RELAY_NOT_IN_SESSION */
  constructor(
    terms: SessionTerms,
    logId: RelayLogId,
    rules: RelayRules,
    { loggedUnits, volumeAccuracy }: AllowanceInputs,
  ) {
    if (!terms.servicers.some((one) => equalBytes(one, logId.servicer)))
      throw createServicerError('RELAY_NOT_IN_SESSION');
    this.id = terms.id;
    this.logId = logId;
    this.lastHeight = sessionWindows(terms, rules.offsets).graceEnd;
    this.#signers = terms.signers;
    this.prices = terms.prices;
    this.#target = terms.target;
    const cap = claimCap(terms.stake, terms.services, terms.servicers.length);
    // Counting is random, so fewer relays may count than expected. Serving beyond the cap makes up for that.
    const marginPpm = terms.target === null ? 0 : Math.round(volumeAccuracy * MILLION);
    const limit = (cap * BigInt(MILLION + marginPpm)) / BigInt(MILLION);
    this.allowance = findMostUnits((total) => priceOfUnits(total, rules) <= limit);
    // The log has only the relays that count, so the others are estimated, as the chain does when it pays.
    this.#units = terms.target === null ? loggedUnits : estimatedComputeUnits(loggedUnits, decodeTarget(terms.target));
  }

  /** For each request hash, whether its relay counts. @param seed the servicer's key */
  selectCounting(seed: Uint8Array, requestHashes: readonly Uint8Array[]): boolean[] {
    if (this.#target === null) return requestHashes.map(() => true);
    this.#secret ??= proveRelaySecret(seed, this.id).secret;
    return selectBelowTarget(this.#secret, this.#target, requestHashes);
  }

  /** @param key public key of the signer. @throws RELAY_SIGNER_UNKNOWN */
  requireSigner(key: Uint8Array): void {
    const address = addressOf(key);
    if (!this.#signers.some((one) => equalBytes(one, address))) throw createServicerError('RELAY_SIGNER_UNKNOWN');
  }

  /** Deducts units from the allowance. Returns false if they exceed it, because they would not be paid. */
  spend(units: bigint): boolean {
    const spent = this.#units + units;
    if (spent > this.allowance) return false;
    this.#units = spent;
    return true;
  }

  /** Returns the units of a relay that was not served to the allowance. */
  refund(units: bigint): void {
    this.#units -= units;
  }
}

/** The largest affordable number, by bisection. It stays below 2^52, which Valkey's scripts can count exactly. */
function findMostUnits(isAffordable: (units: bigint) => boolean): bigint {
  let units = 0n;
  for (let step = 2n ** 51n; step > 0n; step /= 2n) if (isAffordable(units + step)) units += step;
  return units;
}
