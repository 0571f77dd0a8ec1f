import { loadNodeKey } from '#runtime/io/libp2p/node-key.ts';
import { systemRandom } from '#runtime/random.ts';

/** The peer ID that identifies this home on a remote signer connection. Its key is created on first use. */
export async function linkPeerId(file: string): Promise<string> {
  const { publicKey } = await loadNodeKey(file, systemRandom, 'signer.remote_key_file');
  return publicKey.toString();
}
