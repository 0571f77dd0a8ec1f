/** `npm run test:e2e -- ibc-transfers -- [--transfers 1000] [--validators 4] [--seed S]`. See README.md. */

import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { linkNetworks } from '../../../cli/commands/localnet/ibc/link.ts';
import { type IbcLocalnetLayout, ibcLocalnetLayout, SIDES } from '../../../local-network/files.ts';
import { type NetworkPair, withNetworkPair } from '../../../local-network/ibc/pair.ts';
import { writeRelayerConfig } from '../../../local-network/ibc/relayer.ts';
import type { LocalNode } from '../../../local-network/local-node.ts';
import { numbersFrom } from '../../killsweep/random.ts';
import { BIN, potorooOrThrow } from '../../support/command.ts';
import { runScenario } from '../../support/scenario.ts';
import { step } from '../../support/step.ts';
import { activateAsDocumented } from './activation.ts';
import {
  auditEscrow,
  expectedBalances,
  findOutcomes,
  readBalances,
  readSupplies,
  type SettledTransfer,
} from './audit.ts';
import { changePower, SHORT_EPOCHS } from './epochs.ts';
import { keepBooks } from './exchange.ts';
import { KILLS_PER_ROUND, planGrants, planKills, planTransfers } from './plan.ts';
import { countRelayed, createRelayers } from './relayers.ts';
import { interruptAndResume } from './resume.ts';
import { type SentTransfer, send, Users, type UsersBySide } from './users.ts';

/** Keeps seeds short enough to retype. */
const SEEDS = 1_000_000;
/** Spreads 1,000 transfers over more than a round of kills. */
const TRANSFER_INTERVAL_MS = 200;
/** Lets the survivors work between two kills. */
const KILL_PAUSE_MS = 3_000;
/** A run of this many transfers has a whole round of kills, and every case must occur in it. */
const THOROUGH_TRANSFERS = 200;
const SHORT_RUN_KILLS = 3;
const GRANT_EPOCHS = 3;

const { values: flags } = parseArgs({
  options: {
    transfers: { type: 'string', default: '1000' },
    validators: { type: 'string', default: '4' },
    seed: { type: 'string', default: String(randomInt(SEEDS)) },
  },
});
const [count, validators, seed] = [Number(flags.transfers), Number(flags.validators), Number(flags.seed)];
assert.ok(Number.isSafeInteger(count) && count >= 50, '--transfers must be a whole number of at least 50');
assert.ok([2, 3, 4].includes(validators), '--validators must be 2, 3 or 4');
assert.ok(Number.isSafeInteger(seed), '--seed must be a whole number');
const isThorough = count >= THOROUGH_TRANSFERS;
const minKills = isThorough ? KILLS_PER_ROUND : SHORT_RUN_KILLS;

/** Processes that exited without being killed. */
const crashes: string[] = [];
const host = { script: BIN, note: (text: string) => void crashes.push(text) };

/** Sends at a steady rate, whether or not the networks keep up. */
function sendAll(users: UsersBySide, amount: number): Promise<SentTransfer[]> {
  const transfers = planTransfers(amount, numbersFrom(seed));
  return Promise.all(transfers.map((one, i) => sleep(i * TRANSFER_INTERVAL_MS).then(() => send(users, one))));
}

/** Kills and restarts processes until `work` has ended, and at least `minKills` times. */
async function killDuring(work: Promise<unknown>, processes: ReadonlyMap<string, LocalNode>): Promise<void> {
  let isWorking = true;
  const end = (): boolean => (isWorking = false);
  work.then(end, end);
  const plan = planKills([...processes.keys()], numbersFrom(seed + 1));
  for (let kills = 0; isWorking || kills < minKills; kills++) {
    await sleep(KILL_PAUSE_MS);
    const { targets, downMs } = plan.next().value;
    const victims = targets.map((name) => processes.get(name)!);
    await step(`  kill -9 ${targets.join(' and ')}, and restart`, async () => {
      await Promise.all(victims.map((victim) => victim.kill()));
      await sleep(downMs);
      await Promise.all(victims.map((victim) => victim.start()));
    });
  }
}

/** Waits until every node has caught up, and has no open packet. */
async function settle(networks: NetworkPair, users: UsersBySide): Promise<void> {
  for (const side of SIDES) {
    const height = await networks[side].topHeight();
    for (const [index, node] of users[side].nodes.entries()) {
      await users[side].ask(`no open packet on ${side}${index + 1}`, async () => {
        const summary = await node.summary();
        return (summary.height >= height && summary.packets.length === 0) || undefined;
      });
    }
  }
}

/** The powers of both networks change while each part of the grants is in flight. */
async function grantVouchers(networks: NetworkPair, users: UsersBySide): Promise<SentTransfer[]> {
  const sent: SentTransfer[] = [];
  for (let part = 0; part < GRANT_EPOCHS; part++) {
    const grants = planGrants().filter((_, index) => index % GRANT_EPOCHS === part);
    await Promise.all([
      ...grants.map(async (grant) => sent.push(await send(users, grant))),
      ...SIDES.map((side) => changePower(networks[side].status)),
    ]);
  }
  // Twice, because the second pass waits for the blocks in which the vouchers arrived.
  for (let pass = 0; pass < 2; pass++) await settle(networks, users);
  return sent;
}

/** A run in which some case never occurred has not tested it. */
function reportOutcomes(transfers: readonly SettledTransfer[]): void {
  const rows: Record<string, Record<string, number>> = {};
  for (const { from, token, outcome } of transfers) {
    const name = `${token} from ${from}`;
    rows[name] ??= { delivered: 0, refused: 0, 'timed out': 0 };
    rows[name][outcome]!++;
  }
  console.table(rows);
  console.log(`${transfers.filter(({ attempts }) => attempts > 1).length} transfers needed more than one transaction`);
  const counts = Object.values(rows).flatMap((row) => Object.values(row));
  assert.ok(!isThorough || Math.min(...counts) > 0, 'a case did not occur: use more transfers');
}

async function auditNodes(networks: NetworkPair): Promise<void> {
  for (const side of SIDES) {
    const { equal, difference, height } = await networks[side].verify(0, []);
    assert.ok(equal, `network ${side}: ${difference}`);
    await networks[side].countRestarts();
    assert.equal(networks[side].actorRestarts, 0, `actors crashed on ${side}`);
    console.log(`network ${side} has ${height} equal blocks on all nodes`);
    for (const { home } of networks[side].status.nodes) await potorooOrThrow('db', 'check', '--home', home);
  }
  assert.deepEqual(crashes, []);
}

async function runTransfers(networks: NetworkPair, users: UsersBySide, relayers: readonly LocalNode[]): Promise<void> {
  const initial = await readBalances(users);
  const supplies = await readSupplies(users);
  const grants = await step('give every user vouchers, in three epochs with different powers', () =>
    grantVouchers(networks, users),
  );
  const processes = new Map<string, LocalNode>(relayers.map((relayer, i) => [`relayer ${i + 1}`, relayer]));
  for (const side of SIDES) {
    for (let n = 1; n <= validators; n++) processes.set(`${side}${n}`, networks[side].member(n).node);
  }
  const sent = await step(`send the rest of ${count} transfers`, async () => {
    const sending = sendAll(users, count - grants.length);
    await killDuring(sending, processes);
    return sending;
  });
  await step('relay the last packets', () => settle(networks, users));
  await settle(networks, users);

  await step('balances, escrows and supplies are what the transfers imply', async () => {
    const transfers = await findOutcomes(users, [...grants, ...sent]);
    const balances = await readBalances(users);
    assert.deepEqual(balances, expectedBalances(initial, transfers));
    for (const side of SIDES) console.log(`escrow on ${side}: ${await auditEscrow(users, side, balances)} uPOKT`);
    assert.deepEqual(await readSupplies(users), supplies);
    reportOutcomes(transfers);
  });
  for (const [i, { status }] of relayers.entries()) {
    const { messages, failures } = countRelayed(status.log);
    console.log(`relayer ${i + 1}: ${messages} packet messages; failures: ${JSON.stringify(failures)}`);
    assert.ok(!isThorough || messages > 0, `relayer ${i + 1} did nothing`);
  }
  await step('all nodes agree, and db check passes on each', () => auditNodes(networks));
}

async function run(layout: IbcLocalnetLayout, networks: NetworkPair): Promise<void> {
  await step('start and link two networks', async () => {
    await Promise.all(SIDES.map((side) => networks[side].start()));
    writeRelayerConfig(layout, networks);
    await linkNetworks(layout, () => undefined);
  });
  const users = { a: new Users(layout.a, networks.a.status), b: new Users(layout.b, networks.b.status) };
  const relayers = createRelayers(layout, networks, host);
  try {
    await Promise.all(relayers.map((relayer) => relayer.start()));
    await runTransfers(networks, users, relayers);
    await step("an exchange's books stay exact while its first node is pruned and killed", () =>
      keepBooks(join(layout.directory, 'exchange'), networks.a.status, networks.b.status, users),
    );
  } finally {
    await Promise.all([...relayers.map((relayer) => relayer.stop()), users.a.close(), users.b.close()]);
  }
}

console.log(`To repeat this run, use the same arguments with --seed ${seed}.`);
await runScenario('ibc-transfers', async ({ directory }) => {
  const layout = ibcLocalnetLayout(directory);
  const genesis = join(directory, 'entries.json');
  writeFileSync(genesis, JSON.stringify(SHORT_EPOCHS));
  await step('transfers under kills', () =>
    withNetworkPair(layout, { validators, databaseUrl: undefined, genesis }, host, (networks) => run(layout, networks)),
  );
  await step('turn IBC on in a running network', () => activateAsDocumented(join(directory, 'activation')));
  if (isThorough)
    await step('interrupt and resume localnet --ibc', () => interruptAndResume(join(directory, 'resume')));
});
