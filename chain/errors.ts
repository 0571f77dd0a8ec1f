/** Every code that the chain formats raise. The reference in the docs is generated from this list. */
export const CHAIN_ERRORS = {
  HEX_INVALID: 'The value is not lower-case hex with an even number of digits.',
  ADDRESS_INVALID:
    "The address is neither 40 hex digits nor Bech32 with the network's prefix. The message gives the reason.",
  AMOUNT_INVALID: 'The amount is not a decimal integer from 0 to 2^128 - 1 uPOKT.',

  TX_MALFORMED: 'The transaction cannot be decoded or has an invalid field.',
  TX_NOT_CANONICAL: 'The transaction is not canonically encoded (unknown, repeated or reordered fields).',
  TX_TOO_LARGE: 'The transaction exceeds the size limit.',
  TX_UNKNOWN_MESSAGE:
    'The message type is unknown, or it or a field of the transaction is not enabled on this network.',
  TX_NONCE_EMPTY: 'The transaction has no nonce.',
  TX_NONCE_INVALID: 'The nonce is not 1 to 64 printable ASCII characters.',
  TX_TEXT_INVALID:
    'The transaction cannot be signed as text: its message has none, the text is too long, or it lacks a network ID or a maximum fee.',
  TX_MEMO_INVALID:
    'The memo is not up to 256 bytes of UTF-8 without control characters, or is on a claim, report or proof. The client also refuses a mnemonic as a memo.',
  TX_PUBLIC_KEY_EMPTY: 'The transaction has no public key.',
  TX_PUBLIC_KEY_LENGTH: 'The public key is not 32 bytes.',
  TX_SIGNATURE_EMPTY: 'The transaction is not signed.',
  TX_SIGNATURE_LENGTH: 'The signature is not 64 bytes.',
  TX_ADDRESS_EMPTY: 'An address in the transaction is missing.',
  TX_ADDRESS_LENGTH: 'An address in the transaction is not 20 bytes.',
  TX_AMOUNT_INVALID: 'The amount is not an integer from 1 to 2^128 - 1 uPOKT.',
  TX_ACTOR_TYPE: 'The actor type does not exist or cannot be staked on this network.',
  TX_CHAINS_INVALID: 'A relay chain ID is not four letters or digits, or is listed twice.',
  TX_SERVICE_URL_INVALID:
    'The service URL is not host:port with an optional http:// or https:// prefix, or it contains a control character.',
  TX_CLAIM_INVALID: 'The claim or proof has an invalid field. The message names it.',
  TX_GEO_ZONE_INVALID: 'The geo zone is not up to 16 lower-case letters, digits or hyphens, or is set on a validator.',
  TX_SHARES_INVALID:
    'The revenue shares are not up to 8 different addresses with at most 10,000 basis points in total.',
  TX_GROUP_INVALID: 'The policy, address or proposal ID in a group message is invalid. The message names the rule.',
  TX_PROFILE_INVALID:
    "The name, website or commission in a validator's profile is invalid. The message names the rule.",
  TX_REFERENDUM_INVALID:
    'The title or ID of the referendum is invalid, or it does not hold up to 16 governance messages of the referendum address.',
  TX_RECIPIENT_REFERENDUM: 'The recipient is the referendum address. Funds sent there could not be recovered.',
  TX_BATCH_INVALID: 'The batch does not have 2 to 64 messages of its signer, or has a type that cannot be batched.',
  SERVICE_TERMS: 'The ID, name or prices of the service are invalid. The message names the rule.',
  REPORT_INVALID: "The counts, latencies or root of the fisherman's report contradict each other.",
  TX_EVIDENCE_INVALID:
    'The evidence is neither two canonically encoded statements for different blocks at the same height, round and step, nor a well-formed checkpoint vote.',
  TX_BINDING_INVALID: 'The network ID or the last valid height is malformed, or only one of the two is set.',

  BLOCK_MALFORMED: 'The block cannot be decoded or has an invalid field.',
  BLOCK_NOT_CANONICAL: 'The block is not canonically encoded.',
  BLOCK_TOO_LARGE: 'The block exceeds the size limit.',
  BLOCK_BODY_ROOT_MISMATCH: "The block's transactions do not match the body root in its header.",
  BLOCK_VERSION_UNSUPPORTED: 'This node does not support the version of the block. Upgrade the node.',
  HEADER_MALFORMED: 'The block header cannot be decoded or has an invalid field.',
  HEADER_NOT_CANONICAL: 'The block header is not canonically encoded.',
  HEADER_TOO_LARGE: 'The block header exceeds the size limit.',

  CONSENSUS_MALFORMED: 'The consensus message cannot be decoded or has an invalid field.',
  CONSENSUS_NOT_CANONICAL: 'The consensus message is not canonically encoded.',
  CONSENSUS_TOO_LARGE: 'The consensus message exceeds the size limit.',
  CONSENSUS_VERSION_UNSUPPORTED: 'This node does not support the version of the consensus message. Upgrade the node.',
  CONSENSUS_SIGNER_UNKNOWN: 'The sender of the consensus message is not a validator.',
  CONSENSUS_SIGNATURE_INVALID: 'The consensus message has an invalid signature.',

  QC_MALFORMED: 'The quorum certificate cannot be decoded or has an invalid field.',
  QC_NOT_CANONICAL: 'The quorum certificate is not canonically encoded.',
  QC_TOO_LARGE: 'The quorum certificate exceeds the size limit.',
  QC_VERSION_UNSUPPORTED: 'This node does not support the version of the quorum certificate. Upgrade the node.',
  QC_DUPLICATE_SIGNER: 'A validator appears twice in the quorum certificate.',
  QC_UNKNOWN_SIGNER: 'A signer of the quorum certificate is not a validator.',
  QC_TOO_FEW_SIGNERS: 'The signers of the quorum certificate hold two thirds of the voting power or less.',
  QC_SIGNATURE_INVALID: 'The quorum certificate contains an invalid signature.',

  TIMEOUT_MALFORMED: 'The timeout certificate cannot be decoded or has an invalid field.',
  TIMEOUT_NOT_CANONICAL: 'The timeout certificate is not canonically encoded.',
  TIMEOUT_TOO_LARGE: 'The timeout certificate exceeds the size limit.',
  TIMEOUT_VERSION_UNSUPPORTED: 'This node does not support the version of the timeout certificate. Upgrade the node.',
  TIMEOUT_UNKNOWN_SIGNER: 'A signer of the timeout certificate is not a validator.',
  TIMEOUT_TOO_FEW_SIGNERS: 'The signers of the timeout certificate hold two thirds of the voting power or less.',
  TIMEOUT_SIGNATURE_INVALID: 'The timeout certificate contains an invalid signature.',

  CERTIFICATE_MALFORMED: 'The stream certificate cannot be decoded or has an invalid field.',
  CERTIFICATE_NOT_CANONICAL: 'The stream certificate is not canonically encoded.',
  CERTIFICATE_TOO_LARGE: 'The stream certificate exceeds the size limit.',
  CERTIFICATE_VERSION_UNSUPPORTED:
    'This node does not support the version of the stream certificate. Upgrade the node.',
  CERTIFICATE_WRONG_NETWORK: 'The peer belongs to another network.',
  CERTIFICATE_WRONG_PEER: 'The stream certificate was issued for another peer ID.',
  CERTIFICATE_EXPIRED: 'The stream certificate has expired. Check the clocks of both machines.',
  CERTIFICATE_SIGNATURE_INVALID: 'The stream certificate has an invalid signature.',

  LIGHT_HEADER_INVALID: 'The header is not a valid successor of the trusted header.',
  LIGHT_VALIDATORS_UNKNOWN: 'The supplied validator set does not match the one that the trusted header commits to.',
  LIGHT_SET_CHANGED: 'The validator set changed after the trusted header. Verify the headers that changed it first.',
  LIGHT_UNDECIDED:
    'The header has no commit certificate, like the genesis header. It can only be verified against a trusted hash.',
  LIGHT_HASH_FOREIGN: 'The header does not match the trusted hash.',
  LIGHT_QC_FOREIGN: 'The supplied certificate is for another block or another step.',

  SYNC_MALFORMED: 'The sync message cannot be decoded or has an invalid field.',
  SYNC_NOT_CANONICAL: 'The sync message is not canonically encoded.',
  SYNC_TOO_LARGE: 'The sync message exceeds the size limit.',
  SYNC_VERSION_UNSUPPORTED: 'This node does not support the version of the sync message. Upgrade the node.',

  RELAY_MALFORMED: 'The relay request or response cannot be decoded or has an invalid field.',
  RELAY_NOT_CANONICAL: 'The relay request or response is not canonically encoded.',
  RELAY_TOO_LARGE: 'The relay request or response exceeds the size limit.',
  RELAY_RECORD_INVALID: 'The relay record does not support the claim. The message gives the reason.',
  RELAY_PARAMS_INVALID: 'The relay parameters are inconsistent. The message names the parameter to change.',
  RELAY_TARGET_INVALID: 'The relay difficulty target is not a positive 32-byte number.',
  RELAY_ESTIMATE_INVALID: 'The target or estimated number of relays is not positive.',

  UPGRADE_NEEDED:
    'The next block needs a protocol version or feature that this software lacks. Install a release that has it.',
  HALT_HEIGHT_REACHED: 'The node has committed the block of its halt height and shuts down. The exit code is 0.',
  NOT_OWNER: 'The signer does not own the parameter, or is not acl_owner. The built-in default owner can never govern.',
  KEY_PROOF_INVALID:
    "The key proof of a validator's stake is malformed, or is needed and is missing, expired or wrong.",
  UTILITY_PARAM_INVALID:
    'A parameter of the genesis file is out of range, or breaks a rule. The message names the parameters.',
  PARAM_UNKNOWN: 'The network has no parameter of this name.',
  PARAM_VALUE_INVALID: 'The value has the wrong type or is out of range. The message gives the range.',
  PARAM_CONFLICT:
    'The value conflicts with another parameter, an open session or a pending upgrade. The message gives the fix.',
  UPGRADE_VERSION_INVALID: 'The protocol version is not above the current one, or is too large.',
  ACTIVATION_HEIGHT_INVALID: 'The height is not a future session start, or it is 0 and nothing is pending.',
  FEATURE_INVALID:
    'The feature name is malformed, the feature is already in that state, or there are too many features.',
  DAO_FUNDS_INSUFFICIENT: 'The DAO pool holds less than the amount.',
  UPGRADE_CONFIG_INVALID: 'upgrade_v2 in the configuration does not fit the genesis file. The message gives the fix.',

  STATE_MALFORMED: 'The state value cannot be decoded or has an invalid field.',
  STATE_NOT_CANONICAL: 'The state value is not canonically encoded.',
  STATE_TOO_LARGE: 'The state value exceeds the size limit.',

  PROOF_MALFORMED: 'The proof cannot be decoded, or has an invalid field, size or structure. Fetch it again.',
  PROOF_NOT_CANONICAL: 'The proof is not canonically encoded.',
  PROOF_TOO_LARGE: 'The proof exceeds the size limit.',
  PROOF_MISMATCH: "A field of the proof document contradicts the proof's bytes. The message names the field.",
  PROOF_WRONG: 'The proof does not verify against the state hash in its header.',

  SNAPSHOT_MALFORMED:
    'The snapshot manifest or chunk cannot be decoded or has an invalid field. Fetch the snapshot from another peer.',
  SNAPSHOT_NOT_CANONICAL: 'The snapshot manifest or chunk is not canonically encoded.',
  SNAPSHOT_TOO_LARGE: 'The snapshot manifest or chunk exceeds the size limit.',
  SNAPSHOT_VERSION_UNSUPPORTED:
    'This node does not support the version of the snapshot manifest or chunk. Upgrade the node.',

  VALIDATORS_INVALID: 'The validator set is empty, is too large, or contains an address twice.',
  SORTITION_INVALID: 'The stake, height, VRF output or number of candidates for a leader election is out of range.',
  VALIDATORS_MALFORMED: 'The validator set cannot be decoded or has an invalid field.',
  VALIDATORS_NOT_CANONICAL: 'The validator set is not canonically encoded.',
  VALIDATORS_TOO_LARGE: 'The validator set exceeds the size limit.',
  GENESIS_INVALID: 'The genesis file has an invalid entry. The message gives its path, its value and the fix.',
  GENESIS_DUPLICATE_ADDRESS: 'A list in the genesis file contains the same address twice.',
} as const;

export type ChainErrorCode = keyof typeof CHAIN_ERRORS;
