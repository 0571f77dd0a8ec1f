import { CodedError } from '../../runtime/errors.ts';

/** Coded errors of `potoroo/client`. The command line reports them too. */
export const CLIENT_ERRORS = {
  NODE_SYNCING:
    'The node is behind the network or not ready. Nothing was signed, because the transaction could already have expired.',
  NETWORK_UNKNOWN: 'The node has no block yet, so its network ID is unknown. Pass --network-id.',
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

/** An error whose `data.problem` is the message without the fix, so that the command line can give its own advice. */
export function errorWithFix(
  code: keyof typeof CLIENT_ERRORS,
  problem: string,
  fix: string,
  data: Record<string, unknown> = {},
): CodedError {
  return new CodedError(code, `${problem} ${fix}`, { ...data, problem });
}
