/** Runs programs that earlier releases served under load. They assert outcomes and counts, but no time. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { addressToBech32 } from '#sdk/client.ts';
import { runProgram } from '#test/support/command.ts';
import { LocalNetwork } from '#test/support/networks/local-network.ts';
import type { FailedTest } from '../verdict.ts';

const PROGRAM_LIMIT_MS = 600_000;
/** Several times the fees of a payout. */
const FUNDS = '1000pokt';

/**
 * @param workspace its package is that of this checkout
 * @param payments of each payout: several times the 512 connections that a node accepts, and a multiple of 100
 */
export async function runUnderLoad(workspace: string, payments: number): Promise<FailedTest[]> {
  const failures: FailedTest[] = [];
  const run = async (test: string, name: string, ...args: string[]): Promise<void> => {
    const program = fileURLToPath(new URL(`./${name}.ts`, import.meta.url));
    const options = { env: { ...process.env, CHECKOUT: workspace }, timeout: PROGRAM_LIMIT_MS };
    const { code, stdout, stderr } = await runProgram([process.execPath, program, ...args], options);
    if (code === 0) console.log(`    ${test}: ${stdout.trimEnd()}`);
    else failures.push({ test, error: stderr || `It exited with ${code}.` });
  };
  await run('jobs for an actor', 'jobs');

  const network = new LocalNetwork(join(workspace, `load-${payments}`), '--validators', '1', '--no-relays');
  const payOut = async (test: string, keyIndex: number, ...flags: string[]): Promise<void> => {
    const { hex, seed } = testKey(keyIndex);
    await network.json('account', 'send', 'alice', addressToBech32(hex), FUNDS, '--wait');
    await run(test, 'payout', network.node(1).rpc_url, toHex(seed), String(payments), ...flags);
  };
  try {
    await network.allRunning();
    await network.reaches(1);
    await payOut('a payout', 1);
    await payOut('a payout with its own transport', 2, '--transport');
  } finally {
    await network.end();
  }
  return failures;
}
