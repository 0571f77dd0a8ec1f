import assert from 'node:assert/strict';
import { AdminClient } from '#nodes/admin.ts';
import { step } from '#test/support/step.ts';
import { type Generation, setPeers } from './generation.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';
import type { Transactions } from './transactions.ts';
import { awaitProposal } from './votes.ts';

/** Replaces the nodes of one generation with those of the next, while the chain runs. */
export async function replaceGeneration(
  network: Network,
  transactions: Transactions,
  old: Generation,
  next: Generation,
): Promise<void> {
  await step(`${old.hidden.name} unstakes, and leaves with its sentries`, async () => {
    const height = await transactions.unstake(old.hidden);
    await network.retire(old.hidden, ...old.sentries.filter(({ isRunning }) => isRunning));
    // Newcomers must verify this change of the validator set, so their snapshot has to be above it.
    const interval = network.size.snapshotIntervalBlocks;
    const snapshot = interval * Math.ceil((height + 1) / interval);
    const pruned = network.size.snapshotThresholdBlocks + interval;
    await Promise.all([transactions.fund(next), transactions.advanceTo(Math.max(snapshot, pruned) + 1)]);
  });
  await step('eight new nodes join: one by block sync, the others from snapshots', () =>
    joinAll(network, old.validators, next),
  );
  await step('the new validators stake, and each proposes a block', async () => {
    const stake = async (validator: Member, front: Member): Promise<void> => {
      await transactions.stake(validator, front);
      await awaitProposal(network, transactions, validator);
    };
    await Promise.all([...next.validators.map((one) => stake(one, one)), stake(next.hidden, next.sentries[0])]);
  });
  await step('the load moves to the new entry node, and the old nodes unstake and leave', async () => {
    await transactions.drain();
    transactions.enterAt(next.entry);
    await Promise.all([
      network.retire(old.entry, old.bridge),
      ...old.validators.map((one) => transactions.unstake(one)),
    ]);
    await network.retire(...old.validators);
  });
}

/**
 * Starts a node that reaches only those of the peers that lack the first blocks, and that nobody can dial. On so short
 * a chain, block sync from an archive could otherwise overtake the snapshot.
 */
export async function joinFromSnapshot(network: Network, member: Member, peers: readonly Member[]): Promise<void> {
  const seeds = await network.until('a peer without the first blocks', async () => {
    const isWhole = await Promise.all(peers.map((peer) => network.hasWholeChain(peer)));
    return isWhole.includes(false) && peers.filter((_, index) => !isWhole[index]);
  });
  member.link.cut();
  member.configure({ p2p: { discover: false } });
  setPeers(member, seeds);
  await startFromSnapshot(network, member);
  member.link.restore();
}

async function joinAll(network: Network, peers: readonly Member[], next: Generation): Promise<void> {
  const [first, ...validators] = next.validators;
  const others = [...validators, ...next.sentries, next.bridge];
  await Promise.all([
    joinFromGenesis(network, first, peers),
    ...others.map((member) => joinFromSnapshot(network, member, peers)),
    // Their only peers are joining from snapshots at the same time.
    ...[next.hidden, next.entry].map((member) => startFromSnapshot(network, member)),
  ]);
  for (const [index, member] of others.entries()) {
    const admin = new AdminClient(member.home.home);
    for (const { name, multiaddr } of [...peers, first, ...others.slice(0, index)]) {
      await network.until(`${member.name} adding ${name}`, () => admin.changePeers({ kind: 'add', peer: multiaddr }));
    }
  }
}

async function joinFromGenesis(network: Network, member: Member, peers: readonly Member[]): Promise<void> {
  member.configure({ database: { start_from: 'genesis' } });
  setPeers(member, peers);
  await network.start(member);
  assert.ok(await network.hasWholeChain(member), `${member.name} lacks the first blocks`);
}

async function startFromSnapshot(network: Network, member: Member): Promise<void> {
  await network.start(member);
  assert.ok(!(await network.hasWholeChain(member)), `${member.name} did not start from a snapshot`);
}
