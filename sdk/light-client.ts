/**
 * The exports of `potoroo/light-client`: header verification and state proofs. See
 * docs/protocol/proofs.md.
 */

export { beaconOf } from '../actors/pocket/chain/blocks/beacon.ts';
export { blockHash, decodeHeader, type Header } from '../actors/pocket/chain/blocks/block.ts';
export {
  type TrustedHeader,
  trustHeader,
  verifyDecided,
  verifyHeader,
} from '../actors/pocket/chain/blocks/light-client.ts';
export {
  type Validator,
  type ValidatorSet,
  validatorSet,
  validatorSetHash,
} from '../actors/pocket/chain/consensus/validators.ts';
export { fromHex, toHex } from '../actors/pocket/chain/encoding/hex.ts';
export { type Genesis, genesisValidators } from '../actors/pocket/chain/genesis/genesis.ts';
export { parseGenesis } from '../actors/pocket/chain/genesis/parse-genesis.ts';
export { parseStateProof } from '../actors/pocket/chain/proofs/parse-state-proof.ts';
export {
  type Proven,
  type StateProof,
  type Trust,
  trustGenesis,
  type Voter,
  verifyStateProof,
} from '../actors/pocket/chain/proofs/state-proof.ts';
export type { StateProofJson } from '../actors/pocket/chain/proofs/state-proof-json.ts';
export type { Param, StateValue } from '../actors/pocket/chain/state/state-values.ts';
export { CodedError, hasCode } from '../runtime/errors.ts';
export { addressToBech32, addressToHex } from './client/address.ts';
export { LightClient } from './client/light-client.ts';
