import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromHex } from '#chain/encoding/hex.ts';

/** The seeds in a directory of unencrypted key files, such as a local network's accounts. */
export function seedsIn(directory: string): Uint8Array[] {
  return readdirSync(directory).map((name) => fromHex(JSON.parse(readFileSync(join(directory, name), 'utf8')).seed));
}
