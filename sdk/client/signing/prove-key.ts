import { checkArgument } from '#api/client/errors.ts';
import { NETWORK_ID } from '#chain/encoding/canonical.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { keyProofBytes } from '#chain/transactions/key-proof.ts';
import type { KeyProof } from '#chain/transactions/messages.ts';
import { MAX_HEIGHT } from '#chain/transactions/rows/row.ts';
import { addressToHex } from '../address.ts';
import { type Hex, toBytes } from '../arguments.ts';
import { findAddressHazards } from '../review/addresses.ts';
import type { Signer } from '../signer.ts';
import type { Prefixed } from '../transactions/build.ts';
import { addKnowledge } from './knowledge.ts';
import { type HazardOptions, refuseHazards } from './refuse.ts';

/**
 * Lets the account `output` stake a validator's key up to `height`, on a network with a validator allow list. Pass the
 * result to `messages.stake`. It needs no network. The signed bytes are the canonical `KeyProofTerms` of
 * `message.proto`.
 * @throws ARGUMENT_INVALID, ADDRESS_INVALID, the code of a hazard of `output`, and what the signer throws
 */
export async function proveKey(
  validator: Signer,
  terms: Prefixed & { networkId: string; output: Hex; height: bigint },
  options: HazardOptions = {},
): Promise<KeyProof> {
  const { networkId, height } = terms;
  checkArgument(
    typeof networkId === 'string' && NETWORK_ID.test(networkId),
    'networkId',
    '1 to 64 printable ASCII characters',
  );
  checkArgument(
    typeof height === 'bigint' && height > 0n && height <= MAX_HEIGHT,
    'height',
    `a bigint from 1 to ${MAX_HEIGHT}`,
  );
  const output = addressToHex(terms.output, terms.addressPrefix);
  const known = addKnowledge(options, typeof terms.output === 'string' ? [terms.output] : [], [output]);
  refuseHazards(findAddressHazards([{ address: output, role: 'other' }], known), options);
  const bytes = keyProofBytes({ networkId, output: fromHex(output), height });
  const signature = await validator.sign(bytes, { kind: 'keyProof', networkId, output, height });
  return { signature: toBytes('the signature', signature), height };
}
