import { CodedError } from '#runtime/errors.ts';

/** Coded errors of `potoroo/client`. The command line reports them too. */
export const CLIENT_ERRORS = {
  NODE_SYNCING:
    'The node is behind the network or not ready. Nothing was signed, because the transaction could already have expired.',
  GENESIS_HASH: 'The SHA-256 of the genesis file or its state file differs from the expected one (--genesis-hash).',
  PROOF_STALE: 'The proof is valid, but not for the requested height. Retry, or use another node.',
  TX_WRONG_KEY: 'The key is not that of the address that signs and pays for the message.',
  TX_FILE_INVALID: 'The transaction file is damaged, was edited, or is of the wrong kind. Generate it again.',
  TX_REFUSED: 'The node rejected the transaction, or it failed in its block. The message gives the code and reason.',
  TX_NOT_COMMITTED:
    'A node may have the transaction, and its outcome is unknown. Check it after its last valid height before you send it again.',
  WALLET_UNSUPPORTED:
    'The wallet has no Solana account that signs messages, or was to sign something that has no text.',
  WALLET_REFUSED: 'The wallet or its user refused to connect or to sign. Nothing was sent.',
  WALLET_SIGNATURE_INVALID: 'The wallet signed other bytes than it was given, or with another key. Nothing was sent.',
  RELAY_SERVICER_UNKNOWN: 'The named servicer is not in the session. The message lists the servicers that are.',
  RELAY_PRICE_TOO_HIGH: 'The relay costs more compute units than `maxComputeUnits` allows. Nothing was signed.',
  RELAY_REFUSED: 'A servicer did not serve the relay. The message gives its reason.',
} as const;

/** The hazards that have no other error. Commands refuse them, unless `--allow` names them. */
export const HAZARD_ERRORS = {
  ADDRESS_UNSPENDABLE:
    "Nobody can spend from the address, or anybody can: it is a pool, a placeholder, a missing group, a published key, or written like Ethereum's.",
  ADDRESS_UNKNOWN:
    'The address is in hex, which has no checksum, and neither the key directory nor the chain knows it. Use its Bech32 form.',
  ADDRESS_OF_VALIDATOR:
    "The recipient is someone else's validator key, which has a separate output address. Tokens that go there are not delegated.",
  OUTPUT_NOT_OWN:
    'The stake would belong to an output address that is not the signer, one of your keys, in `output_addresses`, or typed in Bech32.',
  VALIDATOR_BY_NAME: 'The validator of a delegation was chosen by its name, which anyone can take. Give its address.',
  VALIDATOR_UNPROFITABLE: 'The validator of a delegation is paused, has stopped signing, or keeps all rewards.',
  VALIDATOR_COULD_HALT:
    'A validator that stakes or unpauses could halt the chain, and its node is not seen in sync. Send the transaction through that node.',
  DELEGATOR_STRANDED: 'The balance would be too small for the fees to undelegate and withdraw.',
  VOTE_WITHOUT_STAKE: 'The voter has undelegated everything, so the vote would pay its fee and count for nothing.',
  OWNER_CHANGE: 'The message replaces `acl_owner`. Only the new owner could undo that.',
  PARAM_RISK:
    "The parameter's value weakens a guarantee of the network, or raises a price steeply. The message says which.",
  IBC_TRUST_BROKEN: 'Unstaking would become shorter while an IBC channel is open, so other chains could be deceived.',
  ACTIVATION_UNSUPPORTED:
    'The node lacks the protocol version or feature, which would activate within a day. Every such node would stop.',
  REFERENDUM_CONFLICT:
    'The referendum would undo a newer one, or an older one that has passed could undo it. See `--older-first`.',
} as const;

/** An error whose `data.problem` is the message without the fix, so that the command line can give its own advice. */
export function errorWithFix(
  code: keyof typeof CLIENT_ERRORS,
  problem: string,
  fix: string,
  data: Record<string, unknown> = {},
): CodedError {
  return new CodedError(code, `${problem} ${fix}`, { ...data, problem });
}
