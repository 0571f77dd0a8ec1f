import { CodedError } from '#runtime/errors.ts';
import { HASH_BYTES } from '../../encoding/sizes.ts';
import type { ClientState, ConsensusState } from '../../gen/ibc/tendermint_pb.ts';
import { knownSpecs } from '../ics23/specs.ts';
import { isZeroHeight, revisionOf } from './height.ts';
import { isPositiveTime, toNs } from './time.ts';

/** CometBFT's limit. */
export const MAX_CHAIN_ID_BYTES = 50;

/**
 * Checks the first states of a 07-tendermint client. Of their nested messages, only `frozenHeight` may be missing.
 * @throws IBC_CLIENT_INVALID
 */
export function checkNewClient(client: ClientState, consensus: ConsensusState): void {
  const { chainId, trustLevel, trustingPeriod, unbondingPeriod, latestHeight } = client;
  const chainIdBytes = Buffer.byteLength(chainId);
  check(chainIdBytes > 0 && chainIdBytes <= MAX_CHAIN_ID_BYTES, 'chain_id', `have 1 to ${MAX_CHAIN_ID_BYTES} bytes`);

  const { numerator = 0n, denominator = 0n } = trustLevel ?? {};
  check(
    denominator > 0n && 3n * numerator >= denominator && numerator <= denominator,
    'trust_level',
    'be from 1/3 to 1',
  );
  check(isPositiveTime(trustingPeriod), 'trusting_period', 'be above zero');
  const isLonger = isPositiveTime(unbondingPeriod) && toNs(unbondingPeriod) > toNs(trustingPeriod);
  check(isLonger, 'unbonding_period', 'be longer than the trusting period');
  check(isPositiveTime(client.maxClockDrift), 'max_clock_drift', 'be above zero');

  const isOfChain = latestHeight?.revisionNumber === revisionOf(chainId) && latestHeight.revisionHeight > 0n;
  check(isOfChain, 'latest_height', 'be above zero, in the revision of the chain ID');
  check(isZeroHeight(client.frozenHeight), 'frozen_height', 'be zero');
  check(knownSpecs(client.proofSpecs) !== undefined, 'proof_specs', 'be those of the Cosmos SDK or of Potoroo');

  check(isPositiveTime(consensus.timestamp), 'timestamp', 'be after 1970');
  check(consensus.root?.hash.length === HASH_BYTES, 'root', `have ${HASH_BYTES} bytes`);
  check(consensus.nextValidatorsHash.length === HASH_BYTES, 'next_validators_hash', `have ${HASH_BYTES} bytes`);
}

/** True if the validators of this state may have unstaked by now, so that their signatures prove nothing. */
export function isExpired(client: ClientState, consensus: ConsensusState, nowNs: bigint): boolean {
  return toNs(consensus.timestamp) + toNs(client.trustingPeriod) <= nowNs;
}

function check(ok: boolean, field: string, rule: string): void {
  if (!ok) throw new CodedError('IBC_CLIENT_INVALID', `The client's ${field} must ${rule}.`, { field });
}
