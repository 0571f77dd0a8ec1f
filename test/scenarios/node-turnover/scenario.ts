import assert from 'node:assert/strict';
import { step } from '#test/support/step.ts';
import { assertOneHistory, findMiscounted } from './audit.ts';
import { createFounders, createSuccessors, type Generation, membersOf, publicNodesOf, setPeers } from './generation.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';
import { cutEntryLink, killSentry } from './outages.ts';
import type { PrivacyWatch } from './privacy.ts';
import { joinFromSnapshot, replaceGeneration } from './succession.ts';
import type { Transactions } from './transactions.ts';
import { awaitProposal } from './votes.ts';

export interface Scenario {
  readonly network: Network;
  readonly transactions: Transactions;
  readonly privacy: PrivacyWatch;
  /** The `potoroo` script of an earlier release, which one validator of each generation runs. */
  readonly released: string | undefined;
}

export async function runSteps(scenario: Scenario): Promise<void> {
  const { network, transactions, privacy, released } = scenario;
  const founders = await startFounders(scenario);
  const [sentry, archive] = founders.sentries;
  await step(`the hidden validator signs while ${sentry.name} is dead, and the entry node is cut off`, async () => {
    await Promise.all([
      killSentry(network, transactions, founders, sentry),
      cutEntryLink(network, founders, transactions),
    ]);
    await network.start(sentry);
  });
  await step(`the hidden validator signs while ${archive.name} is dead`, () =>
    killSentry(network, transactions, founders, archive),
  );
  // The second sentry is the archive that stays offline. It has at most this height.
  const archivedHeight = await network.topHeight();

  let generation = founders;
  for (let number = 2; number <= network.size.replacements + 1; number++) {
    const next = await createSuccessors(network, number, released);
    privacy.add(next);
    await replaceGeneration(network, transactions, generation, next);
    generation = next;
  }
  assert.deepEqual(network.running, membersOf(generation));

  const last = await network.create('last');
  const peers = publicNodesOf(generation);
  await Promise.all([
    step(`the archive ${archive.name} returns, and fetches every block`, async () => {
      await transactions.advanceTo(archivedHeight + 2 * network.size.snapshotThresholdBlocks, peers);
      setPeers(archive, peers);
      await network.start(archive);
    }),
    step('a last node joins through nodes that joined from snapshots', () => joinFromSnapshot(network, last, peers)),
  ]);
  await step('all nodes agree, and every acknowledged transfer is committed once', () => audit(scenario, archive));
  await step('no other node has learnt the address of a hidden validator', () => privacy.assertNoLeak());
}

function startFounders({ network, transactions, privacy, released }: Scenario): Promise<Generation> {
  return step('four validators, two sentries and two full nodes start', async () => {
    const founders = await createFounders(network, released);
    privacy.add(founders);
    await network.start(...membersOf(founders));
    transactions.enterAt(founders.entry);
    await Promise.all([transactions.fund(founders), awaitProposal(network, transactions, founders.hidden)]);
    return founders;
  });
}

async function audit({ network, transactions }: Scenario, archive: Member): Promise<void> {
  await transactions.drain();
  const history = await assertOneHistory(network, archive);
  const { acknowledged } = transactions;
  assert.ok(acknowledged.length > 0);
  assert.deepEqual(findMiscounted(history, acknowledged), []);
  assert.deepEqual(network.crashes, []);
  console.log(`       ${network.members.length} nodes, ${history.length - 1} blocks, ${acknowledged.length} transfers`);
}
