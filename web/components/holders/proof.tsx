import { useState } from 'preact/hooks';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { loadTrustedHeader, verify } from '../../data/verify.ts';
import type { FailedVerification, TrustedProof, Verification, VerifiedBalance } from '../../light-client/worker.ts';
import { formatCount, formatNumber } from '../../text/format.ts';
import { Amount, Height, Hex, Time } from '../values.tsx';

/** Verifies a balance in the browser with the light client. */
export function Proof({ networkId, address }: { networkId: string; address: string }) {
  const [state, setState] = useState<'idle' | 'working' | Verification>('idle');
  const check = async (trusted?: TrustedProof): Promise<void> => {
    setState('working');
    setState(await verify(networkId, address, trusted));
  };
  return (
    <div class="proof" role="status">
      {typeof state === 'object' &&
        ('error' in state ? <VerificationFailure {...state} onTrust={check} /> : <Evidence proven={state} />)}
      <p>
        <button type="button" disabled={state === 'working'} onClick={() => void check()}>
          {state === 'working' ? 'Verifying…' : state === 'idle' ? 'Verify this balance' : 'Verify again'}
        </button>
        {state === 'idle' && (
          <span class="soft"> Your browser checks a Merkle proof and the validators' signatures.</span>
        )}
      </p>
    </div>
  );
}

/** The chain of evidence, from the balance to the trusted header. */
function Evidence({ proven }: { proven: VerifiedBalance }) {
  const { proof } = proven;
  const sinceMs = loadTrustedHeader(proof.network_id)?.since_ms ?? Date.now();
  return (
    <>
      <h2>
        <svg class="seal" viewBox="0 0 16 16" aria-hidden="true">
          <path d="M3 8.500 6.500 12 13 4.500" />
        </svg>
        Verified by your browser
      </h2>
      <ol>
        <li>
          <Amount value={proven.amount} /> is in the account trie <Hex value={proven.root} what="account trie root" />
        </li>
        <li>
          which is part of the state <Hex value={proven.state_hash} what="state hash" />
        </li>
        <li>
          of block <Height value={proof.height} /> <Hex value={proof.block_hash} what="block hash" />
        </li>
        <li>
          which {formatNumber(proven.signers)} of {formatCount(proven.validators, 'validator')} signed.
        </li>
        <li>
          Your browser first trusted this chain of headers <Time atMs={sinceMs} />.
        </li>
      </ol>
    </>
  );
}

interface VerificationFailureProps extends FailedVerification {
  readonly onTrust: (trusted: TrustedProof) => void;
}

/** If the node cannot link the proof to the trusted header, the user supplies a trusted block hash. */
function VerificationFailure({ proof, error, onTrust }: VerificationFailureProps) {
  const isUntrusted = proof !== undefined && error.code.startsWith('LIGHT_');
  return (
    <div class="notice down">
      <strong>Verification failed.</strong>
      <p>
        {error.message} <code>{error.code}</code>
      </p>
      {isUntrusted && (
        <form
          onSubmit={(event) => {
            event.preventDefault();
            onTrust({ proof, blockHash: normalizeHex(String(new FormData(event.currentTarget).get('hash')).trim()) });
          }}
        >
          <label>
            Hash of block {formatNumber(proof.height)}, from another node or a source that you trust
            <input name="hash" required pattern="\s*(0[xX])?[0-9a-fA-F]{64}\s*" autocomplete="off" spellcheck={false} />
          </label>
          <button type="submit">Trust this block</button>
        </form>
      )}
    </div>
  );
}
