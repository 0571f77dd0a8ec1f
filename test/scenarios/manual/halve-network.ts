import { loadKey } from '#keys/keystore.ts';
import { Client, messages, signerFromKey } from '#sdk/client.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';

const PAUSED = [3, 4];

/**
 * Pauses two of the four validators, and stops their nodes. Waiting for a block then costs half as much, and a quorum
 * needs both others. Paused stake still counts in a referendum.
 */
export async function halveNetwork(network: LocalNetwork): Promise<void> {
  const client = new Client(network.node(1).rpc_url);
  const signerIn = async (file: string) => signerFromKey((await loadKey(file)).seed);
  const payer = await signerIn(network.layout.ownerKey);
  const pause = async (number: number): Promise<void> => {
    const key = await signerIn(network.home(number).validatorKey);
    await client.send(payer, messages.send({ from: payer.address, to: key.address, amount: 1_000_000n }));
    await client.send(key, messages.pause({ actorType: 'validator', signer: key.address }));
  };
  await Promise.all(PAUSED.map(pause));
  await network.control('stop', ...PAUSED);
}
