import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromHex } from '../../actors/pocket/chain/encoding/hex.ts';

/** The seeds in a directory of unencrypted key files, such as a local network's accounts. */
export function seedsIn(folder: string): Uint8Array[] {
  return readdirSync(folder).map((name) => fromHex(JSON.parse(readFileSync(join(folder, name), 'utf8')).seed));
}
