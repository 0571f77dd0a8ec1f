/**
 * The exports of `potoroo/light-client`: header verification and state proofs. See
 * docs/protocol/proofs.md.
 */

export { beaconOf } from '#chain/blocks/beacon.ts';
export { blockHash, decodeHeader, type Header } from '#chain/blocks/block.ts';
export {
  type TrustedHeader,
  trustHeader,
  verifyDecided,
  verifyHeader,
} from '#chain/blocks/light-client.ts';
export {
  type Validator,
  type ValidatorSet,
  validatorSet,
  validatorSetHash,
} from '#chain/consensus/validators.ts';
export { fromHex, toHex } from '#chain/encoding/hex.ts';
export { type Genesis, genesisValidators } from '#chain/genesis/genesis.ts';
export { parseGenesis } from '#chain/genesis/parse-genesis.ts';
export { parseStateProof } from '#chain/proofs/parse-state-proof.ts';
export {
  type Proven,
  type StateProof,
  type Trust,
  trustGenesis,
  type Voter,
  verifyStateProof,
} from '#chain/proofs/state-proof.ts';
export type { StateProofJson } from '#chain/proofs/state-proof-json.ts';
export type { Param, StateValue } from '#chain/state/state-values.ts';
export { CodedError, hasCode } from '#runtime/errors.ts';
export { addressToBech32, addressToHex } from './client/address.ts';
export { LightClient } from './client/light-client.ts';
