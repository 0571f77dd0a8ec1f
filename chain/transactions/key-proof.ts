import { CodedError } from '#runtime/errors.ts';
import { sign, verify } from '#wasm/ed25519/ed25519.ts';
import { canStakeAnyKey } from '../consensus/voting-rules.ts';
import { addressOf } from '../encoding/address.ts';
import { encodeCanonical } from '../encoding/canonical.ts';
import { equalBytes, toHex } from '../encoding/hex.ts';
import { KeyProofTermsSchema } from '../gen/message_pb.ts';
import type { Params } from '../governance/protocol-state.ts';
import { ACTOR_VALIDATOR } from '../state/actor.ts';
import { messagesRunBy } from './message-codecs.ts';
import type { KeyProof, Message, MessageStake } from './messages.ts';

/**
 * An allow list names keys, and public keys are public. Without the key's consent, anyone could stake a listed key that
 * no node runs, and halt the chain. A copied proof is useless, because only its output address can sign the stake.
 */

const DOMAIN = 'potoroo/stake/1';

/** What a key consents to. */
export interface KeyProofTerms {
  readonly networkId: string;
  readonly output: Uint8Array;
  /** The last height of the stake's block. */
  readonly height: bigint;
}

export function keyProofBytes({ networkId, output, height }: KeyProofTerms): Uint8Array {
  return encodeCanonical(KeyProofTermsSchema, { domain: DOMAIN, networkId, output, keyProofHeight: height });
}

export function signKeyProof(seed: Uint8Array, terms: KeyProofTerms): KeyProof {
  return { signature: sign(seed, keyProofBytes(terms)), height: terms.height };
}

export function needsKeyProof({ actorType, publicKey, signer }: MessageStake, params: Params): boolean {
  return (
    actorType === ACTOR_VALIDATOR && !canStakeAnyKey(params, toHex(signer)) && !equalBytes(signer, addressOf(publicKey))
  );
}

/** @param height of the block that would execute the stake @throws KEY_PROOF_INVALID */
export function requireKeyProof(stake: MessageStake, networkId: string, height: bigint): void {
  const problem = findProblem(stake, networkId, height);
  if (problem === null) return;
  const actor = toHex(addressOf(stake.publicKey));
  const text = `Staking validator ${actor} needs the consent of its key, but ${problem}. Make one with \`potoroo validator prove-key\` where the key is, and pass it with --key-proof.`;
  throw new CodedError('KEY_PROOF_INVALID', text, { actor });
}

function findProblem({ keyProof, publicKey, output }: MessageStake, networkId: string, height: bigint): string | null {
  if (keyProof === undefined) return 'the stake has no key proof';
  if (keyProof.height < height) return `the key proof expired at height ${keyProof.height}`;
  const isValid = verify(publicKey, keyProofBytes({ networkId, output, height: keyProof.height }), keyProof.signature);
  return isValid ? null : 'the key proof is for another key, network, output address or height';
}

/** The stakes in a message, also proposed and batched ones, that need a key proof. */
export function stakesNeedingProof(message: Message, params: Params): MessageStake[] {
  return messagesRunBy(message)
    .filter((one) => one.type === 'utility.MessageStake')
    .filter((one) => needsKeyProof(one, params));
}
