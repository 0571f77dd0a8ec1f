import { existsSync, readFileSync } from 'node:fs';
import { isLocalNetwork } from '#api/test-funds.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { homeLayout } from '#config/home-layout.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { loadAccount } from '#load/generator/accounts.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import type { LocalnetLayout, LocalnetStatus } from '../files.ts';

/** Lets the page of each node pay test funds. A load account pays, because networks of every release have funded it. */
export async function writeTestFundsKeys(layout: LocalnetLayout, { network_id, nodes }: LocalnetStatus): Promise<void> {
  if (!isLocalNetwork(network_id) || !existsSync(layout.loadSeed)) return;
  const { seed } = loadAccount(fromHex(readFileSync(layout.loadSeed, 'utf8').trim()), 0);
  const text = await encodeKeyFile(seed, { unencrypted: true });
  for (const { home } of nodes) writeFileAtomically(homeLayout(home).testFundsKey, text, 0o600);
}
