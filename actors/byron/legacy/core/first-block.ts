import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { makeBoundaryBlock } from '#actors/byron/chain/make-block.ts';
import { toHex } from '#wasm/bytes.ts';

/** By genesis hash. These blocks list the first slot leaders, which this node cannot compute. */
const PUBLIC_NETWORKS: Readonly<Record<string, string>> = {
  // Mainnet.
  '5f20df933584822601f9e3f8c024eb5eb252fe8cefb24d1317dc3d432e940ebb':
    '89d9b5a5b8ddc8d7e5a6795e9774d97faf1efea59b2caf7eaf9f8c5b32059df4',
  // The public test network of 2018.
  '96fceff972c2c06bd3bb5243c39215333be6d56aaf4823073dca31afe5038471':
    '8f8602837f7c6f8b8867dd1cbc1842cf51a27eaed2c70ef48325d00f8efb320f',
};

/**
 * The hash of a network's first boundary block. Old nodes compute that block themselves and never stream it, so an
 * empty node must request it by hash. Other networks are assumed to have started under PBFT, with an empty list of
 * leaders.
 */
export function firstBlockHash({ hash, magic }: Genesis): Uint8Array {
  const known = PUBLIC_NETWORKS[toHex(hash)];
  return known === undefined ? makeBoundaryBlock(magic, hash, 0n, 0n).hash : Buffer.from(known, 'hex');
}
