import { offlineLifetime, VALID_BLOCKS } from '#api/client/lifetime.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { needsKeyProof, requireKeyProof } from '#chain/transactions/key-proof.ts';
import type { KeyProof, Message } from '#chain/transactions/messages.ts';
import type { LoadedKey } from '#keys/keystore.ts';
import { orNull } from '#runtime/errors.ts';
import { fetchNetworkId } from '#sdk/client/transactions/prepare.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { openKey } from '../../client/find-key.ts';
import { readGroup } from '../../client/propose.ts';
import { reviewProofOutput } from '../../client/review/sign.ts';
import type { SubmitFlags } from '../../client/submit.ts';
import { noteWithDates } from '../../client/text/dates.ts';
import { usageError } from '../../terminal/terminal.ts';
import { openHomeValidatorKey, readHomeValidatorKey } from './home.ts';

/** The transaction's lifetime starts a few requests after the proof's, and must not outlast it. */
const MARGIN_BLOCKS = 100n;

/** The text that `validator prove-key` prints, and --key-proof takes. */
export function formatKeyProof({ height, signature }: KeyProof): string {
  return `${height}:${toHex(signature)}`;
}

/** @throws USAGE */
export function parseKeyProof(text: string): KeyProof {
  const [, height, signature] = /^(\d{1,15}):([0-9a-f]{128})$/.exec(text.trim().toLowerCase()) ?? [];
  if (height !== undefined && signature !== undefined) return { height: BigInt(height), signature: fromHex(signature) };
  throw usageError('--key-proof must be HEIGHT:SIGNATURE, as `potoroo validator prove-key` prints it');
}

/**
 * Adds a key proof to a stake that needs one, or checks the one that it has. Any other stake leaves the validator's key
 * file unopened.
 * @throws KEY_PROOF_INVALID, and key and node errors
 */
export async function withKeyProof(stake: Message, client: NodeClient, flags: SubmitFlags): Promise<Message> {
  if (stake.type !== 'utility.MessageStake' || !needsKeyProof(stake, await client.params())) return stake;
  const key = stake.keyProof === undefined ? await openIfHere(toHex(addressOf(stake.publicKey)), flags) : null;
  const networkId = flags.networkId ?? (await fetchNetworkId(client));
  const { delayBlocks = 0n, votingBlocks = 0n } =
    flags.group === undefined ? {} : await readGroup(client, toHex(stake.signer));
  const earliest = (await client.height()) + 1n + delayBlocks;
  if (key === null) {
    requireKeyProof(stake, networkId, earliest);
    await noteWithDates(client, `the key proof is valid up to height ${stake.keyProof!.height}`);
    return stake;
  }
  const lifetime = flags.validFor ?? (flags.generateOnly ? offlineLifetime(await client.health()) : VALID_BLOCKS);
  const height = earliest + votingBlocks + BigInt(lifetime) + MARGIN_BLOCKS;
  // The dry run of the stake's own review already shows the proof to the node.
  const prove = await reviewProofOutput(client, { output: toHex(stake.output), signer: toHex(stake.signer) }, flags);
  return { ...stake, keyProof: prove({ networkId, height }, key) };
}

/** Null unless the key is the home's validator key, or in the key directory. */
async function openIfHere(address: string, flags: SubmitFlags): Promise<LoadedKey | null> {
  const own = await orNull(readHomeValidatorKey(flags.home), 'HOME_MISSING', 'SIGNER_ELSEWHERE', 'KEY_FILE_MISSING');
  return own?.address === address ? openHomeValidatorKey(flags) : orNull(openKey(address, flags), 'KEY_UNKNOWN');
}
