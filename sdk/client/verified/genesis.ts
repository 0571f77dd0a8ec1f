import type { Connection, RequestOptions } from '#api/client/connection.ts';
import { getGenesis } from '#api/routes/node.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { type Trust, trustGenesis } from '#chain/proofs/state-proof.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { type Hex, toBytes } from '../arguments.ts';

/** @throws GENESIS_HASH, GENESIS_* */
export async function fetchGenesisTrust(node: Connection, genesisHash: Hex, options?: RequestOptions): Promise<Trust> {
  const expected = toHex(toBytes('genesisHash', genesisHash));
  const bytes = await node.requestBytes(getGenesis.path, null, options);
  const found = toHex(sha256(bytes));
  if (found === expected) return trustGenesis(parseGenesis(new TextDecoder().decode(bytes)));
  const message = `The genesis file of ${node.url} has the SHA-256 ${found}, not ${expected}. Use a node of the right network.`;
  throw new CodedError('GENESIS_HASH', message, { expected, found });
}
