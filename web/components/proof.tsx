import { useState } from 'preact/hooks';
import { normalizeHex } from '../../actors/pocket/chain/encoding/hex.ts';
import type { ApiError } from '../data/query.ts';
import { clearTrustedHeader, fetchProof, loadTrustedHeader, type ProofDocument, verify } from '../data/verify.ts';
import type { VerifiedBalance } from '../light-client/worker.ts';
import { formatCount, formatNumber } from '../text/format.ts';
import { Amount, Height, Hex, Time } from './values.tsx';

type State =
  | { readonly step: 'idle' | 'working' }
  | { readonly step: 'proven'; readonly proof: ProofDocument; readonly proven: VerifiedBalance }
  | { readonly step: 'failed'; readonly proof: ProofDocument | null; readonly error: ApiError };

/** Verifies a balance in the browser with the light client. */
export function Proof({ address }: { address: string }) {
  const [state, setState] = useState<State>({ step: 'idle' });
  const check = async (known: ProofDocument | null, blockHash: string): Promise<void> => {
    setState({ step: 'working' });
    let proof = known;
    try {
      proof ??= await fetchProof(address);
      setState({ step: 'proven', proof, proven: await verify(address, proof, blockHash) });
    } catch (error) {
      setState({ step: 'failed', proof, error: error as ApiError });
    }
  };
  return (
    <div class="proof" role="status">
      {state.step === 'proven' && <Evidence {...state} />}
      {state.step === 'failed' && (
        <VerificationFailure {...state} retryWith={(hash) => void check(state.proof, hash)} />
      )}
      <p>
        <button type="button" disabled={state.step === 'working'} onClick={() => void check(null, '')}>
          {state.step === 'working' ? 'Verifying…' : state.step === 'idle' ? 'Verify this balance' : 'Verify again'}
        </button>
        {state.step === 'idle' && (
          <span class="soft"> Your browser checks a Merkle proof and the validators' signatures.</span>
        )}
      </p>
    </div>
  );
}

/** The chain of evidence, from the balance to the trusted header. */
function Evidence({ proof, proven }: { proof: ProofDocument; proven: VerifiedBalance }) {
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

interface VerificationFailureProps {
  readonly proof: ProofDocument | null;
  readonly error: ApiError;
  /** Checks the same proof against the hash of its block. */
  readonly retryWith: (blockHash: string) => void;
}

/** If the validator set changed too much since the trusted header, the user supplies a trusted block hash. */
function VerificationFailure({ proof, error, retryWith }: VerificationFailureProps) {
  const isUntrusted = proof !== null && error.code.startsWith('LIGHT_');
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
            clearTrustedHeader(proof.network_id);
            retryWith(normalizeHex(String(new FormData(event.currentTarget).get('hash')).trim()));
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
