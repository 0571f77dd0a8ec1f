import { CodedError } from '../../runtime/errors.ts';

/** Coded errors of `potoroo/client`. The command line reports them too. */
export const CLIENT_ERRORS = {
  ABORTED:
    'The caller aborted the call with its AbortSignal. A transaction that was already sent may still be committed.',
  ARGUMENT_INVALID: 'A function of the client library received an invalid argument. The message names it and the fix.',
  NODE_UNREACHABLE: 'No node could be reached at this URL.',
  NODE_TIMEOUT: 'The node did not respond in time. The request may or may not have been processed.',
  NODE_ANSWER: 'The response is not what a Potoroo node returns. Check the URL.',
  NODE_SYNCING:
    'The node is behind the network or not ready. Nothing was signed, because the transaction could already have expired.',
  NETWORK_UNKNOWN: 'The node has no block yet, so its network ID is unknown. Pass --network-id.',
  GENESIS_HASH: 'The SHA-256 of the genesis file or its state file differs from the expected one (--genesis-hash).',
  PROOF_STALE: 'The proof is valid, but not for the requested height. Retry, or use another node.',
  TX_WRONG_KEY: 'The key is not that of the address that signs and pays for the message.',
  TX_FILE_INVALID: 'The transaction file is damaged, was edited, or is of the wrong kind. Generate it again.',
  TX_REFUSED: 'The node rejected the transaction, or it failed in its block. The message gives the code and reason.',
  TX_NOT_COMMITTED:
    'The transaction was accepted, but its outcome is unknown. Check it after its last valid height before you send it again.',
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

/** @param requirement completes the sentence "`name` must be" */
export function checkArgument(isValid: boolean, name: string, requirement: string): asserts isValid {
  if (!isValid) throw new CodedError('ARGUMENT_INVALID', `${name} must be ${requirement}`, { argument: name });
}

/** True if the same request may succeed when it is retried. */
export function isTransient(error: unknown): boolean {
  if (!(error instanceof CodedError)) return false;
  const { status = 0 } = error.data as { status?: number };
  // 429 comes from a proxy.
  return status >= 500 || status === 429 || error.code === 'NODE_TIMEOUT';
}

/** True if the node may be restarting, or cannot serve the request at the moment. */
export function isOutage(error: unknown): boolean {
  return isTransient(error) || (error instanceof CodedError && error.code === 'NODE_UNREACHABLE');
}
