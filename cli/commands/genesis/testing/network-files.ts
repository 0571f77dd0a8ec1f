/** The files of a launch by four founders, and edits of them. Their addresses are in hex. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { runCommandWith } from '#cli/testing/in-process.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { addressOfKey } from '#sdk/client/signer.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

const root = temporaryDirectory();
export const NAMES = ['acme', 'birch', 'cedar', 'dune'];
export const KEYS = NAMES.map((_, index) => toHex(publicKeyOf(new Uint8Array(32).fill(index + 1))));
/** YAML takes the first three for numbers. */
export const OUTPUTS = [`1e${'5'.repeat(38)}`, '12'.repeat(20), `00${'7'.repeat(38)}`, 'd4'.repeat(20)] as const;
export const [HOLDER, MEMBER] = ['ab'.repeat(20), 'cd'.repeat(20)];

export const entry = (index: number): string => `name: Café ${index}
commission: 7.5%
stake: 100000pokt
output: ${OUTPUTS[index]}
announce: node${index}.example
public_key: ${KEYS[index]}
address: ${addressOfKey(KEYS[index]!)}
`;
export const FILES: Record<string, string> = {
  'network.yaml': `chain_id: 1e3
genesis_time: 2026-01-31
founders:
  acme: acme.yaml
  birch: birch.yaml
  cedar: cedar.yaml
  dune: dune.yaml
owner:
  members: [acme, birch, ${MEMBER}]
  threshold: 2
treasury: 9007199254740993upokt
fee_funds: 10pokt
balances: balances.csv
params:
  validator_unstaking_blocks: 3 days
  message_send_fee: 0.02pokt
`,
  'balances.csv': `address,amount (POKT)\n${HOLDER},1234.5\n${OUTPUTS[0]},7\n`,
  ...Object.fromEntries(NAMES.map((name, index) => [`${name}.yaml`, entry(index)])),
};

export type Edit = (text: string, name: string) => string | Buffer;
export const replace =
  (from: string | RegExp, to: string): Edit =>
  (text) =>
    text.replace(from, to);
export const setting = (lines: string): Edit => replace('params:', `${lines}\nparams:`);
export const csv = (text: string): Edit => replace(FILES['balances.csv']!, text);
export const param = (line: string): Edit => replace('params:', `params:\n  ${line}`);
export const inBech32: Edit = (text) => text.replace(/\b[0-9a-f]{40}\b/g, (hex) => toBech32(hex, 'poto'));

export function save(...edits: Edit[]): string {
  const directory = mkdtempSync(join(root, 'network-'));
  for (const [name, text] of Object.entries(FILES))
    writeFileSync(
      join(directory, name),
      edits.reduce<string | Buffer>((edited, edit) => edit(String(edited), name), text),
    );
  return join(directory, 'network.yaml');
}

export const runBeside = (file: string, line: string) => runCommandWith({ cwd: join(file, '..') }, line.split(' '));
