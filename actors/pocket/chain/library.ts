/**
 * The exports of `potoroo/light-client`: header verification and state proofs, without a node. See
 * docs/develop/light-client.md.
 */

export { CodedError, hasCode } from '../../../runtime/errors.ts';
export { blockHash, decodeHeader, type Header } from './blocks/block.ts';
export { type TrustedHeader, trustHeader, verifyDecided, verifyHeader } from './blocks/light-client.ts';
export { type Validator, type ValidatorSet, validatorSet, validatorSetHash } from './consensus/validators.ts';
export { fromHex, toHex } from './encoding/hex.ts';
export { type Genesis, genesisValidators } from './state/genesis.ts';
export { parseGenesis } from './state/parse-genesis.ts';
export { parseStateProof } from './state/parse-state-proof.ts';
export {
  type Proven,
  type StateProof,
  type Trust,
  trustGenesis,
  type Voter,
  verifyStateProof,
} from './state/state-proof.ts';
export type { StateProofJson } from './state/state-proof-json.ts';
export type { Param, StateValue } from './state/state-values.ts';
