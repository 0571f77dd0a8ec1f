import { CodedError } from '../../../../../runtime/errors.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { isInvalidData } from '../../../chain/encoding/invalid-data.ts';
import { lowestPrice } from '../../../chain/pricing/price.ts';
import { type RecordTerms, type VerifiedRecord, verifyRecord } from '../../../chain/relays/counted-relay.ts';
import { verifyRelaySecret } from '../../../chain/relays/relay-secret.ts';
import { applicationSessionId } from '../../../chain/relays/session.ts';
import { ACTOR_APP, ACTOR_SERVICER, termAt } from '../../../chain/state/actor.ts';
import type { ServiceSettings } from '../../../chain/state/service.ts';
import type { SessionStart } from '../../../chain/state/session-start.ts';
import type { MessageProof } from '../../../chain/transactions/messages.ts';
import type { MessageReportProof } from '../../../chain/transactions/service-messages.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import type { RelayOverlay } from './relay-overlay.ts';

const NO_SECRET = new Uint8Array();

/** Caches verified records with their session. Each costs two signature checks, and often a VRF check. */
const verified = new WeakMap<PreparedTransaction, { readonly session: string; readonly shown: VerifiedRecord }>();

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
  const application = relays.actors.get(ACTOR_APP)!.before(toHex(message.application))!;
  const sessionId = applicationSessionId(session, message.service, application);
  const known = verified.get(prepared);
  if (known?.session === toHex(sessionId)) return known.shown;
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
  const shown = verifyRecord(message.record, terms);
  verified.set(prepared, { session: toHex(sessionId), shown });
  return shown;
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
