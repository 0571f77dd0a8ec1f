import { messages, proveKey, type SignedTransaction, signerFromKey, signTransaction } from '../../sdk/client.ts';
import { chainIdOf, serviceUrlOf } from '../core/genesis.ts';
import type { Network, PlannedTransaction } from '../core/resource.ts';

/**
 * Ed25519 is deterministic and so is the nonce, so every process makes the same bytes.
 * @param validatorSeeds by public key
 */
export async function signPlanned(
  network: Network,
  { type, id, stake, validUntilHeight }: PlannedTransaction,
  treasurySeed: string,
  validatorSeeds: ReadonlyMap<string, string>,
): Promise<SignedTransaction> {
  const treasury = signerFromKey(treasurySeed);
  const serviceUrl = serviceUrlOf(network, id);
  const { address } = network.status.journal.members.find((member) => member.id === id)!;
  const common = { actorType: 'validator', signer: treasury.address } as const;
  const networkId = chainIdOf(network);
  // If the key was lost since the plan, the chain refuses the stake, as it should.
  const seed = stake?.hasKeyProof ? validatorSeeds.get(stake.publicKey) : undefined;
  const terms = { networkId, output: treasury.address, height: validUntilHeight };
  const keyProof = seed === undefined ? undefined : await proveKey(signerFromKey(seed), terms);
  const message =
    type === 'stake'
      ? messages.stake({
          ...common,
          serviceUrl,
          keyProof,
          publicKey: stake!.publicKey,
          amount: BigInt(stake!.amount),
        })
      : messages[type]({ ...common, address });
  return signTransaction({ message, networkId, validUntilHeight, nonce: 'operator' }, treasury);
}
