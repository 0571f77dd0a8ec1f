import assert from 'node:assert/strict';
import { it } from 'node:test';
import { CHAOS_ACTORS } from '#local-network/chaos/plan.ts';
import type { LocalnetReport } from '#local-network/report.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potorooWithin } from '#test/support/command.ts';

/** A real node under load. Chaos kills every actor, uses every fault, and sends the node every signal. */

/** This plan has only one endless loop, as each costs a watchdog timeout. Set the variable for other plans. */
const SEED = process.env.POTOROO_CHAOS_SEED ?? '656';
/** It takes a minute; a loaded machine of two cores needs several times as long. */
const TIMEOUT_MS = 480_000;

const directory = temporaryDirectory();

const potoroo = (...parameters: string[]) => potorooWithin(TIMEOUT_MS, [...parameters, '--dir', directory, '--json']);

it('loses nothing whatever is killed, and reports why each actor crashed', { timeout: TIMEOUT_MS }, async () => {
  const run = ['--validators', '1', '--no-relays', '--blocks', '5', '--load', '20', '--chaos', 'all', '--seed', SEED];
  const { code, stdout, stderr } = await potoroo('localnet', ...run);
  assert.equal(code, 0, stderr);
  const report = JSON.parse(stdout) as LocalnetReport;
  assert.equal(report.state_hashes_equal, true);
  assert.equal(report.lost_txs, 0);
  assert.ok(report.txs_submitted > 0);
  assert.ok(report.actor_restarts >= 10, stdout);
  assert.ok(report.node_restarts >= 2, stdout);
  const { actor_kills, node_kills, recovery_ms } = report.chaos!;
  assert.ok(actor_kills >= 10 && node_kills >= 2, stdout);
  assert.deepEqual(Object.keys(recovery_ms), [...CHAOS_ACTORS, 'node']);

  const reported = await potoroo('actor', 'report', '--node', '1');
  assert.equal(reported.stderr, '');
  const dead = JSON.parse(reported.stdout) as { actor: string }[];
  assert.deepEqual(new Set(dead.map(({ actor }) => actor)), new Set(CHAOS_ACTORS));
});
