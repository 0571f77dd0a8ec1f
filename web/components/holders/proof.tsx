import { useState } from 'preact/hooks';
import { isOutage } from '#api/client/errors.ts';
import { getHealth } from '#api/routes/node.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { useQuery } from '../../data/api.ts';
import { type BalanceAt, judgeProof } from '../../data/holders/seal.ts';
import { formatAmount } from '../../data/network-text.ts';
import { loadTrustedHeader, verify } from '../../data/verify.ts';
import type { FailedVerification, TrustedProof, Verification, VerifiedBalance } from '../../light-client/worker.ts';
import { formatCount, formatNumber } from '../../text/format.ts';
import { Amount, ChainText, Height, Hex, Time } from '../values.tsx';

interface ProofProps {
  readonly networkId: string;
  readonly address: string;
  /** The balance that stands above the proof. */
  readonly shown: BalanceAt;
  /** Reads the balance again, and shows it. A node proves only recent heights. */
  refresh(): Promise<BalanceAt>;
}

interface Check {
  /** What the node reported before it was asked for the proof. */
  readonly claimed: BalanceAt;
  readonly result: Verification;
}

/** Verifies the shown balance in the browser with the light client. */
export function Proof({ networkId, address, shown, refresh }: ProofProps) {
  const [state, setState] = useState<'idle' | 'working' | Check>('idle');
  const check = async (claim: () => Promise<BalanceAt>, trusted?: TrustedProof): Promise<void> => {
    setState('working');
    try {
      const claimed = await claim();
      setState({ claimed, result: await verify(networkId, address, claimed.height, trusted) });
    } catch (error) {
      setState({ claimed: shown, result: { error: toErrorRecord(error), isOutage: isOutage(error) } });
    }
  };
  return (
    <div class="proof" role="status">
      {typeof state === 'object' &&
        ('error' in state.result ? (
          <VerificationFailure {...state.result} onTrust={(trusted) => check(async () => state.claimed, trusted)} />
        ) : (
          <Judgement proven={state.result} claimed={state.claimed} shown={shown} />
        ))}
      <p>
        <button type="button" disabled={state === 'working'} onClick={() => check(refresh)}>
          {state === 'working' ? 'Verifying…' : state === 'idle' ? 'Verify this balance' : 'Verify again'}
        </button>
        {state === 'idle' && (
          <span class="soft"> Your browser checks a Merkle proof and the validators' signatures.</span>
        )}
      </p>
    </div>
  );
}

function Judgement({ proven, claimed, shown }: { proven: VerifiedBalance; claimed: BalanceAt; shown: BalanceAt }) {
  const verdict = judgeProof(proven, claimed, shown);
  const signed = `${formatAmount(proven.balance)} at block ${formatNumber(proven.height)}`;
  if (verdict.kind === 'sealed') return <Evidence proven={proven} />;
  if (verdict.kind !== 'falsified')
    return <p class="notice">The balance above is not verified. The last proof was of {signed}.</p>;
  return (
    <div class="notice down" role="alert">
      <strong>This node reports a false balance.</strong>
      <p>
        The validators signed {signed}, but the node reported {formatAmount(verdict.claimed)} for that block. Trust
        nothing on this page, and use another node.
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
        Verified by your browser: a balance of {formatAmount(proven.balance)} at block {formatNumber(proven.height)}
      </h2>
      <ol>
        <li>
          <Amount value={proven.balance} /> is in the account trie <Hex value={proven.root} what="account trie root" />
        </li>
        <li>
          which is part of the state <Hex value={proven.state_hash} what="state hash" />
        </li>
        <li>
          of block <Height value={proven.height} /> <Hex value={proof.block_hash} what="block hash" />
        </li>
        <li>
          which {formatNumber(proven.signers)} of {formatCount(proven.validators, 'validator')} signed.
        </li>
        <li>
          Your browser first trusted this chain of headers <Time atMs={sinceMs} />.
        </li>
      </ol>
      <p class="soft">The proof covers no delegation, stake or voucher.</p>
    </>
  );
}

interface VerificationFailureProps extends FailedVerification {
  readonly onTrust: (trusted: TrustedProof) => void;
}

/** Only a proof that has arrived can be false. If the node cannot link it to the trusted header, the user supplies a block hash. */
function VerificationFailure({ proof, error, isOutage = false, onTrust }: VerificationFailureProps) {
  if (isOutage) return <Outage />;
  if (proof === undefined || !/^(?:PROOF|LIGHT|QC|VALIDATORS)_/.test(error.code))
    return (
      <div class="notice warn">
        <strong>Nothing was checked.</strong>
        <p>
          Your browser could not get what it needs, which says nothing about the balance.{' '}
          <ChainText value={error.message} />
        </p>
      </div>
    );
  const isUntrusted = error.code.startsWith('LIGHT_');
  return (
    <div class="notice down" role="alert">
      <strong>Verification failed.</strong>
      <p>
        <ChainText value={error.message} /> <code>{error.code}</code>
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

/** The query repeats its request until the node responds. */
function Outage() {
  if (useQuery(getHealth, undefined).value !== undefined)
    return <p class="notice">Nothing was checked, because the node sent no proof. It responds now, so try again.</p>;
  return <p class="notice warn">Nothing was checked, because the node does not respond.</p>;
}
