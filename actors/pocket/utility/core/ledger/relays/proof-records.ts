import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { lowestPrice } from '#chain/pricing/price.ts';
import { type RecordTerms, type VerifiedRecord, verifyRecord } from '#chain/relays/counted-relay.ts';
import { verifyRelaySecret } from '#chain/relays/relay-secret.ts';
import { ACTOR_APP, ACTOR_SERVICER, termAt } from '#chain/state/actor.ts';
import type { ServiceSettings } from '#chain/state/relays/service.ts';
import type { SessionStart } from '#chain/state/relays/session-start.ts';
import type { MessageProof, MessageReportProof } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { type verify, verifyBatch } from '#wasm/ed25519/ed25519.ts';
import type { SignedMessage } from '#wasm/ed25519/verify-format.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import type { RelayOverlay } from './relay-overlay.ts';

const NO_SECRET = new Uint8Array();

interface SessionRecord {
  readonly sessionId: Uint8Array;
  readonly shown: VerifiedRecord;
}

/** Caches verified records with their session. Each costs two signature checks, and often a VRF check. */
const verified = new WeakMap<PreparedTransaction, SessionRecord>();

/**
 * Verifies the relay record in a proof, once per session. It reads the parent's state, because this block's writes do
 * not affect past sessions.
 * @throws RELAY_*
 */
export function verifyProofRecord(
  relays: RelayOverlay,
  prepared: PreparedTransaction,
  message: MessageProof | MessageReportProof,
  session: SessionStart,
): VerifiedRecord {
  const record = checkRecord(relays, prepared, message, session);
  verified.set(prepared, record);
  return record.shown;
}

/** Verifies the records of many proofs ahead of validation, with their signatures in one batch. */
export class RecordBatch {
  readonly #relays: RelayOverlay;
  readonly #waiting: { prepared: PreparedTransaction; record: SessionRecord; signed: SignedMessage[] }[] = [];

  constructor(relays: RelayOverlay) {
    this.#relays = relays;
  }

  get size(): number {
    return this.#waiting.length;
  }

  /** Runs all checks but those of the signatures. Validation reports any error. Returns false if there was nothing to check. */
  add(prepared: PreparedTransaction): boolean {
    const relays = this.#relays;
    const { message } = prepared.transaction;
    if (message.type !== 'utility.MessageProof' && message.type !== 'utility.MessageReportProof') return false;
    const session = relays.session(message.sessionHeight);
    const servicer = relays.actors.get(ACTOR_SERVICER)!.before(toHex(message.servicer));
    const application = relays.actors.get(ACTOR_APP)!.before(toHex(message.application));
    if (session === undefined || servicer === undefined || application === undefined) return false;
    const signed: SignedMessage[] = [];
    try {
      const record = checkRecord(relays, prepared, message, session, (publicKey, bytes, signature) => {
        signed.push({ publicKey, message: bytes, signature });
        return true;
      });
      if (record === verified.get(prepared)) return false;
      this.#waiting.push({ prepared, record, signed });
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
    }
    return true;
  }

  /** Caches the records whose signatures are all valid, and empties the batch. */
  verify(): void {
    const verdicts = verifyBatch(this.#waiting.flatMap(({ signed }) => signed));
    for (const { prepared, record, signed } of this.#waiting.splice(0)) {
      if (!verdicts.splice(0, signed.length).includes(false)) verified.set(prepared, record);
    }
  }
}

/** Returns the cached record if it is of this session. @throws RELAY_* */
function checkRecord(
  relays: RelayOverlay,
  prepared: PreparedTransaction,
  message: MessageProof | MessageReportProof,
  session: SessionStart,
  isValid?: typeof verify,
): SessionRecord {
  const application = relays.actors.get(ACTOR_APP)!.before(toHex(message.application))!;
  const sessionId = relays.sessionIdOf(session, message.service, application);
  const known = verified.get(prepared);
  if (known !== undefined && equalBytes(known.sessionId, sessionId)) return known;
  const servicer = relays.actors.get(ACTOR_SERVICER)!.before(toHex(message.servicer))!.publicKey;
  const parties = {
    sessionId,
    servicer,
    signers: [application.address, ...termAt(application, session.height).gateways],
  };
  const terms =
    message.type === 'utility.MessageProof'
      ? claimTerms(parties, message, relays.settingsOf(message.service, session))
      : sampleTerms(parties, message);
  return { sessionId, shown: verifyRecord(message.record, terms, isValid) };
}

/** Runs the checks of a proof, and reports invalid data as PROOF_INVALID. */
export function checkProof(key: string, check: () => void): void {
  try {
    check();
  } catch (cause) {
    if (!isInvalidData(cause)) throw cause;
    throw new CodedError('PROOF_INVALID', `the proof is invalid: ${cause.code}: ${cause.message}`, { key }, { cause });
  }
}

type Parties = Pick<RecordTerms, 'sessionId' | 'servicer' | 'signers'>;

/** @throws RELAY_RECORD_INVALID */
function claimTerms(parties: Parties, { vrfProof }: MessageProof, settings: ServiceSettings): RecordTerms {
  const { target } = settings;
  const terms = { ...parties, target, minUnits: lowestPrice(settings) };
  if (target === null) {
    if (vrfProof === undefined) return { ...terms, secret: NO_SECRET };
    throw new CodedError('RELAY_RECORD_INVALID', 'every relay of this session counts, so vrf_proof must be empty');
  }
  const secret = vrfProof === undefined ? null : verifyRelaySecret(parties.servicer, parties.sessionId, vrfProof);
  if (secret !== null) return { ...terms, secret };
  throw new CodedError('RELAY_RECORD_INVALID', "vrf_proof must be the servicer's VRF proof for this session");
}

/** Any answered relay is a sample, even if it does not count. Without a gateway, the fisherman signs it. */
function sampleTerms(parties: Parties, { fisherman }: MessageReportProof): RecordTerms {
  return { ...parties, signers: [...parties.signers, fisherman], target: null, secret: NO_SECRET, minUnits: 1n };
}
