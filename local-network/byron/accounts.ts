import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { join as joined } from '#actors/byron/chain/cbor-writer.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { toHex } from '#wasm/bytes.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import type { LocalnetLayout } from '../files.ts';

/** A key pair. */
export interface Account {
  readonly seed: Uint8Array;
  readonly chainCode: Uint8Array;
  /** The public key, with its chain code. */
  readonly key: Uint8Array;
}

const hex32 = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .transform((text) => new Uint8Array(Buffer.from(text, 'hex')));
const FILE = z.array(z.object({ seed: hex32, chainCode: hex32 }));

export function accountOf(seed: Uint8Array, chainCode: Uint8Array): Account {
  return { seed, chainCode, key: joined(publicKeyOf(seed), chainCode) };
}

/** Reads the accounts funded at genesis. */
export function readAccounts(layout: LocalnetLayout): Account[] {
  const list = FILE.parse(JSON.parse(readFileSync(fileOf(layout), 'utf8')));
  return list.map(({ seed, chainCode }) => accountOf(seed, chainCode));
}

export function writeAccounts(layout: LocalnetLayout, accounts: readonly Account[]): void {
  const list = accounts.map(({ seed, chainCode }) => ({ seed: toHex(seed), chainCode: toHex(chainCode) }));
  writeFileAtomically(fileOf(layout), `${JSON.stringify(list, null, 2)}\n`, 0o600);
}

function fileOf({ directory }: LocalnetLayout): string {
  return join(directory, 'accounts.json');
}
