/**
 * The only way in which a command signs a transaction or a key proof, and it begins with the review.
 * sign.test.ts keeps the means of signing out of the other files.
 */

import { checkArgument } from '#api/client/errors.ts';
import { NETWORK_ID } from '#chain/encoding/canonical.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { signKeyProof } from '#chain/transactions/key-proof.ts';
import { encodeMessage } from '#chain/transactions/message-codecs.ts';
import type { KeyProof, Message } from '#chain/transactions/messages.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import type { LoadedKey } from '#keys/keystore.ts';
import { invariant } from '#runtime/errors.ts';
import { type SignedTransaction, signReviewed } from '#sdk/client/transactions/sign.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { localAddressPrefix, type TargetFlags } from '../resolve-node.ts';
import { signerOf } from '../sender.ts';
import type { PlacedHazard } from './findings.ts';
import type { ReviewFlags } from './options.ts';
import { type Known, readAddressHazards, readHazards, readOfflineHazards } from './read-hazards.ts';
import { refuseHazards } from './refuse-hazards.ts';

type Flags = TargetFlags & ReviewFlags;

/** Signs a transaction whose message has passed the review, and no other. */
export type SignTransaction = (transaction: UnsignedTransaction, key: LoadedKey) => Promise<SignedTransaction>;
/** Signs a key proof for the output address that has passed the review. */
export type SignKeyProof = (terms: { networkId: string; height: bigint }, key: LoadedKey) => KeyProof;

/**
 * @param place gives the hazards their places in a file, and adds those of the file itself
 * @throws as refuseHazards
 */
export async function reviewMessages(
  client: NodeClient,
  messages: readonly Message[],
  known: Known,
  flags: Flags,
  place = (hazards: PlacedHazard[]) => hazards,
): Promise<SignTransaction> {
  await refuseHazards(place(await readHazards(client, messages, known, flags)), flags, await client.addressPrefix());
  return signOnly(messages);
}

/** For a message from a file, without a node. @throws as refuseHazards */
export async function reviewOffline(message: Message, flags: Flags): Promise<SignTransaction> {
  const hazards = await readOfflineHazards(message, flags);
  if (hazards.length > 0) await refuseHazards(hazards, flags, await localAddressPrefix(flags));
  return signOnly([message]);
}

/**
 * @param signer of the stake, in hex, if this command sends it. Its own address needs no review
 * @throws as refuseHazards
 */
export async function reviewProofOutput(
  client: NodeClient | null,
  { output, signer }: { output: string; signer?: string },
  flags: Flags,
): Promise<SignKeyProof> {
  const hazards = output === signer ? [] : await readAddressHazards(client, output, flags);
  if (hazards.length > 0)
    await refuseHazards(hazards, flags, await (client?.addressPrefix() ?? localAddressPrefix(flags)));
  return ({ networkId, height }, key) => {
    checkArgument(NETWORK_ID.test(networkId), 'networkId', '1 to 64 printable ASCII characters');
    return signKeyProof(key.seed, { networkId, output: fromHex(output), height });
  };
}

function signOnly(messages: readonly Message[]): SignTransaction {
  const keyOf = (message: Message): string => `${message.type} ${toHex(encodeMessage(message))}`;
  const reviewed = new Set(messages.map(keyOf));
  return async (transaction, key) => {
    invariant(reviewed.has(keyOf(transaction.message)), 'a command signs only what it has reviewed');
    return signReviewed(transaction, signerOf(key));
  };
}
