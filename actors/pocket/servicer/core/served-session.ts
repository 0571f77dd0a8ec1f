import { CodedError } from '../../../../runtime/errors.ts';
import { addressOf } from '../../chain/encoding/address.ts';
import { equalBytes } from '../../chain/encoding/hex.ts';
import { claimCap, priceOfUnits } from '../../chain/relays/payment.ts';
import type { RelayRules } from '../../chain/relays/relay-rules.ts';
import { sessionWindows } from '../../chain/relays/windows.ts';
import type { RelayLogId } from '../../miner/protocol.ts';
import { SERVICER_ERRORS, type ServicerErrorCode } from '../errors.ts';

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
}

/** One servicer's view of a session: its signers, its last height and its spending allowance. */
export class ServedSession {
  readonly id: Uint8Array;
  readonly logId: RelayLogId;
  /** The session is no longer served once this block is committed. */
  readonly lastHeight: bigint;
  /** The most compute units that the application's stake pays for. */
  readonly allowance: bigint;
  /** The number of batches in progress. */
  underWay = 0;
  readonly #signers: readonly Uint8Array[];
  #units: bigint;

  /**
   * @param units compute units that were served before a restart
   * @throws RELAY_NOT_IN_SESSION
   */
  constructor(terms: SessionTerms, logId: RelayLogId, rules: RelayRules, units: bigint) {
    if (!terms.servicers.some((one) => equalBytes(one, logId.servicer)))
      throw createServicerError('RELAY_NOT_IN_SESSION');
    this.id = terms.id;
    this.logId = logId;
    this.lastHeight = sessionWindows(terms, rules.offsets).graceEnd;
    this.#signers = terms.signers;
    const cap = claimCap(terms.stake, terms.services, terms.servicers.length);
    this.allowance = findMostUnits((total) => priceOfUnits(total, rules) <= cap);
    this.#units = units;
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

/** The largest number that is affordable, by bisection. It stays below 2^52, which Valkey's scripts can count exactly. */
function findMostUnits(isAffordable: (units: bigint) => boolean): bigint {
  let units = 0n;
  for (let step = 2n ** 51n; step > 0n; step /= 2n) if (isAffordable(units + step)) units += step;
  return units;
}

export function createServicerError(code: ServicerErrorCode, detail = ''): CodedError {
  return new CodedError(code, detail === '' ? SERVICER_ERRORS[code] : `${SERVICER_ERRORS[code]} ${detail}`);
}
