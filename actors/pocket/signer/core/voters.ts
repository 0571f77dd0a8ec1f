import { decodeHeader, type Header } from '#chain/blocks/block.ts';
import { type TrustedHeader, trustHeader, verifyHeader } from '#chain/blocks/light-client.ts';
import { type Validator, type ValidatorSet, validatorSet, validatorSetHash } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { CodedError, invariant } from '#runtime/errors.ts';
import type { ShownHeader, Voter } from '../protocol.ts';

/** A validator set and the first height that it decides. */
interface VoterSet {
  readonly from: bigint;
  readonly set: ValidatorSet;
}

/**
 * The validator sets that the signer has verified, starting from genesis. A missed change makes the new set's
 * certificates fail. It never makes a forged set's certificates pass.
 */
export interface Voters {
  /** By ascending `from`; the newest last. */
  readonly sets: readonly VoterSet[];
  /** The last header that changed the set; null for the genesis. */
  readonly changedBy: Header | null;
}

/** Consensus needs the current and the previous height. The remaining sets are for checkpoints that are signed late. */
const MAX_SETS = 16;

/** @param validators the genesis validators */
export function genesisVoters(validators: readonly Validator[]): Voters {
  return { sets: [{ from: 1n, set: validatorSet(validators) }], changedBy: null };
}

/** The validator set of a height. @throws SIGNER_VOTERS_FORGOTTEN */
export function votersOf({ sets }: Voters, height: bigint): ValidatorSet {
  const found = sets.findLast(({ from }) => from <= height);
  if (found !== undefined) return found.set;
  throw new CodedError(
    'SIGNER_VOTERS_FORGOTTEN',
    `The signer no longer has the validator set of height ${height}. Its oldest set is from height ${sets[0]!.from}.`,
    { height, from: sets[0]!.from },
  );
}

/** The first height of the newest known set. Changes must be sent from there on. */
export function knownFrom({ sets }: Voters): bigint {
  return sets.at(-1)!.from;
}

/**
 * Rule S6. Applies one header. A header without a change, or one that was already applied, has no effect.
 * @returns the same object if nothing changed
 * @throws LIGHT_*, QC_*, HEADER_*, VALIDATORS_INVALID, SIGNER_VOTERS_FOREIGN
 */
export function applyValidatorChange(voters: Voters, networkId: string, shown: ShownHeader): Voters {
  // Copy the bytes, so that the stored header does not keep the whole message in memory.
  const header = decodeHeader(Uint8Array.from(shown.header));
  if (header.height < knownFrom(voters)) return voters;
  if (equalBytes(header.valSetHash, header.nextValSetHash)) return voters;
  const deciding = votersOf(voters, header.height);
  const trusted =
    voters.changedBy === null ? genesisBefore(header, networkId, deciding) : trustHeader(voters.changedBy);
  verifyHeader(trusted, header, shown.commitQc, deciding);
  return withSet(voters, header, nextSet(header, shown.validators));
}

/** The sets after a verified header. @throws SIGNER_VOTERS_FOREIGN */
function withSet({ sets }: Voters, header: Header, set: ValidatorSet): Voters {
  const next = { from: header.height + 1n, set };
  // `votersOf` relies on the order. A header below the newest set was ignored.
  invariant(next.from > sets.at(-1)!.from, 'validator sets are in order of height');
  return { sets: [...sets.slice(-(MAX_SETS - 1)), next], changedBy: header };
}

/** The set that a header names for the next height. @throws VALIDATORS_INVALID, SIGNER_VOTERS_FOREIGN */
export function nextSet(header: Header, validators: readonly Voter[]): ValidatorSet {
  const set = validatorSet(
    validators.map(({ address, publicKey, power }) => ({
      address: Uint8Array.from(address),
      publicKey: Uint8Array.from(publicKey),
      power,
      serviceUrl: '',
    })),
  );
  if (equalBytes(validatorSetHash(set), header.nextValSetHash)) return set;
  throw new CodedError(
    'SIGNER_VOTERS_FOREIGN',
    `The validator set does not match the next set named in header ${header.height}.`,
    { height: header.height },
  );
}

/**
 * A trusted header that stands for genesis. The genesis hash and state are unknown here, so they are taken from the
 * header of height 1, which is verified by the signatures of the genesis validators.
 */
function genesisBefore(header: Header, networkId: string, set: ValidatorSet): TrustedHeader {
  const { parentHash, prevStateHash } = header;
  const nextValSetHash = validatorSetHash(set);
  const genesis = { networkId, height: 0n, timestamp_ms: 0n, stateHash: prevStateHash, nextValSetHash };
  return { header: genesis, hash: parentHash };
}
