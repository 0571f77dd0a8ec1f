import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { SIDES } from '#local-network/files.ts';
import type { LocalNode } from '#local-network/local-node.ts';
import { step } from '#test/support/step.ts';
import { auditNodes } from '../support/audit-nodes.ts';
import {
  auditEscrow,
  expectedBalances,
  findOutcomes,
  readBalances,
  readSupplies,
  type SettledTransfer,
} from './audit.ts';
import { changePower } from './epochs.ts';
import type { Pair } from './pair.ts';
import { type Kill, type Plan, planGrants } from './plan.ts';
import { countRelayed } from './relayers.ts';
import { type SentTransfer, send, type UsersBySide } from './users.ts';

/** Keeps some transfers unsent, and others in flight, when a process is killed. */
const TRANSFER_INTERVAL_MS = 200;
const GRANT_EPOCHS = 3;

type Victim = Pick<LocalNode, 'kill' | 'start'>;

export async function testTransfers(pair: Pair, users: UsersBySide, relayers: readonly LocalNode[], plan: Plan) {
  const { isThorough, kills } = plan;
  const initial = await readBalances(users);
  const supplies = await readSupplies(users);
  const sent = await step('give every user vouchers, in three epochs with different powers', () =>
    grantVouchers(users),
  );
  for (const [index, kill] of kills.entries()) {
    const victims = nameProcesses(pair, relayers, kills.slice(index + 1));
    const share = plan.transfers.filter((_, i) => i % kills.length === index);
    await step(`kill -9 ${kill.targets.join(' and ')} during ${share.length} transfers`, async () => {
      const sending = share.map((one, i) => sleep(i * TRANSFER_INTERVAL_MS).then(() => send(users, one)));
      const killing = sending[Math.floor(share.length / 3)]!.then(() => killAndRestart(victims, kill));
      const [packets] = await Promise.all([Promise.all(sending), killing]);
      sent.push(...packets);
    });
  }
  await step('relay the last packets', () => settle(users));
  await settle(users);

  await step('balances, escrows and supplies are what the transfers imply', async () => {
    const transfers = await findOutcomes(users, sent);
    const balances = await readBalances(users);
    assert.deepEqual(balances, expectedBalances(initial, transfers));
    for (const side of SIDES) console.log(`escrow on ${side}: ${await auditEscrow(users, side, balances)} uPOKT`);
    assert.deepEqual(await readSupplies(users), supplies);
    reportOutcomes(transfers, isThorough);
  });
  for (const [i, { status }] of relayers.entries()) {
    const { messages, failures } = countRelayed(status.log);
    console.log(`relayer ${i + 1}: ${messages} packet messages; failures: ${JSON.stringify(failures)}`);
    assert.ok(!isThorough || messages > 0, `relayer ${i + 1} did nothing`);
  }
  await step('all nodes agree, and db check passes on each', () => Promise.all([pair.a, pair.b].map(auditNodes)));
}

/** A node returns as a process only if a later kill needs that. */
function nameProcesses(pair: Pair, relayers: readonly LocalNode[], later: readonly Kill[]): Map<string, Victim> {
  const victims = new Map<string, Victim>(relayers.map((relayer, i) => [`relayer ${i + 1}`, relayer]));
  for (const side of SIDES) {
    for (const number of pair[side].numbers) {
      const isKilledAgain = later.some(({ targets }) => targets.includes(side + number));
      victims.set(side + number, {
        kill: () => pair[side].control('kill', number),
        start: () => pair[side].restartAs(number, isKilledAgain ? 'process' : 'shared'),
      });
    }
  }
  return victims;
}

async function killAndRestart(victims: ReadonlyMap<string, Victim>, { targets, downMs }: Kill): Promise<void> {
  await Promise.all(targets.map((name) => victims.get(name)!.kill()));
  await sleep(downMs);
  await Promise.all(targets.map((name) => victims.get(name)!.start()));
}

/** Waits until every node has caught up, and has no open packet. */
async function settle(users: UsersBySide): Promise<void> {
  for (const side of SIDES) {
    const { network } = users[side];
    const height = Math.max(...(await Promise.all(network.numbers.map((number) => network.height(number)))));
    for (const [index, node] of users[side].nodes.entries()) {
      await users[side].ask(`no open packet on ${side}${index + 1}`, async () => {
        const summary = await node.summary();
        return (summary.height >= height && summary.packets.length === 0) || undefined;
      });
    }
  }
}

/** The powers of both networks change while each part of the grants is in flight. */
export async function grantVouchers(users: UsersBySide): Promise<SentTransfer[]> {
  const sent: SentTransfer[] = [];
  for (let part = 0; part < GRANT_EPOCHS; part++) {
    const grants = planGrants().filter((_, index) => index % GRANT_EPOCHS === part);
    await Promise.all([
      ...grants.map(async (grant) => sent.push(await send(users, grant))),
      ...SIDES.map((side) => changePower(users[side].network)),
    ]);
  }
  // Twice, because the second pass waits for the blocks in which the vouchers arrived.
  for (let pass = 0; pass < 2; pass++) await settle(users);
  return sent;
}

/** A run in which some case never occurred has not tested it. */
function reportOutcomes(transfers: readonly SettledTransfer[], isThorough: boolean): void {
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
