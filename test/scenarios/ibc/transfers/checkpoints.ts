import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WINDOW } from '#actors/pocket/checkpointer/core/collector.ts';
import { seedOf, testNode } from '#actors/pocket/p2p/testing/network.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { encodeSignedHeader } from '#chain/ibc/checkpoint.ts';
import { encodeCheckpointVote, votesOfCommit } from '#chain/ibc/checkpoint-vote.ts';
import { testCheckpoint, testVote } from '#chain/ibc/testing/checkpoints.ts';
import { testHeader, testValidators } from '#chain/testing/fixtures.ts';
import { loadKey } from '#keys/keystore.ts';
import { AdminClient } from '#nodes/admin.ts';
import { Client, messages, signerFromKey } from '#sdk/client.ts';
import { ONE_THREAD_BIN, potoroo } from '#test/support/command.ts';
import { setConfig, wipeHome } from '#test/support/edit-config.ts';
import { MovedSigner } from '#test/support/faults/moved-signer.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { step } from '#test/support/step.ts';
import { turnOffAndOn } from './activation.ts';
import { checkpointerPhase, follow, readCheckpoint, readValidators, untilStored } from './checkpoint-queries.ts';
import type { Pair } from './pair.ts';

/** The nodes whose checkpointers crash, which needs worker threads. */
const CRASHING = [1, 2];
const REMOTELY_SIGNED = 2;
/** The validators that sign a false header, and a false vote. */
const [FORGER, LIAR] = [3, 4];
/** More than any fee. */
const FEE_UPOKT = 1_000_000n;

/** @param first the first height of network a that has a checkpoint */
export async function testCheckpoints(pair: Pair, first: number): Promise<void> {
  const { a: network } = pair;
  await step('checkpoints are complete after kill -9 of all nodes, one of which now has a remote signer', () =>
    killAll(pair, first),
  );
  const change = await step('a change of the set is signed although half of the checkpointers missed it', () =>
    missChange(network, first),
  );
  await step('a node that syncs from genesis fetches changes of the set by itself, and others on request', async () => {
    await network.control('stop', FORGER);
    wipeHome(network.home(FORGER).home);
    await network.control('start', FORGER);
    await network.reaches(await network.height(1));
    await untilStored(network, [FORGER], change);
    await follow(network, FORGER, [first, change, await network.height(FORGER)]);
  });
  await step('a false vote in gossip is reported by the node that receives it', () => gossipFalseVote(network));
  await step('the remote signer signs checkpoints, and both offenders return', async () => {
    // Each of the two remaining validators is needed for a quorum.
    await follow(network, 1, [change, await network.advance(2)]);
    await unpause(network, [FORGER, LIAR]);
  });
  await step('checkpoints stop with their actor while the feature is off, and leave a sound database', () =>
    turnOffAndOn(pair.b),
  );
}

async function killAll({ a: network, directory, defer, modeOf }: Pair, first: number): Promise<void> {
  const { numbers } = network;
  const height = await network.advance();
  await network.control('kill', ...numbers);
  const signer = await MovedSigner.from(network.home(REMOTELY_SIGNED), join(directory, 'signer'), ONE_THREAD_BIN);
  defer(() => signer.process.end());
  // For the next step: the second crash makes a group back off.
  for (const node of CRASHING) setConfig(network.home(node), { supervision: { max_restarts: 1 } });
  await Promise.all(numbers.map((n) => network.restartAs(n, CRASHING.includes(n) ? 'product' : modeOf('a', n))));
  await untilStored(network, numbers, first, await network.advanceTo(height + 10));
}

/** Returns the height that changes the validator set. */
async function missChange(network: TestNetwork, first: number): Promise<number> {
  const admin = (node: number) => new AdminClient(network.home(node).home);
  const crash = (node: number) =>
    network.until(`the group of node ${node} backs off`, async () => {
      const phase = await checkpointerPhase(network, node);
      if (phase === 'running') await admin(node).kill('checkpointer', 'throw');
      return phase === 'resting';
    });
  await Promise.all(CRASHING.map(crash));
  const change = await reportFalseHeader(network);
  await network.advanceUntil('the change leaves the window', async () => {
    await Promise.all(CRASHING.map(crash));
    return (await network.height(1)) > change + Number(WINDOW);
  });
  await Promise.all(CRASHING.map((node) => admin(node).restart('checkpointer')));
  await untilStored(network, network.numbers, change);
  // The height after the change is signed on request.
  await follow(network, 2, [first, change, change + 1, await network.height(2)]);
  return change;
}

/** A false header of a future height, as another chain might have received it. Returns the height of the slash. */
async function reportFalseHeader(network: TestNetwork): Promise<number> {
  const networkId = network.status.network_id;
  const [offender, stake] = [await keyOf(network, FORGER), await stakeOf(network, FORGER)];
  const forged = testCheckpoint({ ...testHeader(), networkId, height: 1_000_000n }, [offender]);
  const { signature } = testVote(offender, forged.content, networkId);
  const signedHeader = encodeSignedHeader(forged, new Map([[toHex(offender.address), signature]]));
  const file = join(network.directory, 'forged.json');
  writeFileSync(file, JSON.stringify({ signed_header: toHex(signedHeader) }));
  const { results } = await network.json('ibc', 'evidence', file);
  const committed = async () => Number((await network.client(1).transaction(results[0].hash))?.height) || undefined;
  const height = await network.until('the evidence is committed', committed);
  await network.reaches(height);
  assert.equal(await stakeOf(network, FORGER), stake - stake / 20n);
  const again = await potoroo('ibc', 'evidence', file, '--dir', network.directory);
  assert.deepEqual([again.code, /EVIDENCE_PUNISHED/.test(again.stdout)], [1, true]);
  return height;
}

async function gossipFalseVote(network: TestNetwork): Promise<void> {
  const genesis = parseGenesis(readFileSync(network.home(1).genesis, 'utf8'));
  const [offender, stake] = [await keyOf(network, LIAR), await stakeOf(network, LIAR)];
  const peer = await testNode({ genesis, seed: seedOf(9), peers: [network.node(1).p2p_address], discover: false });
  try {
    const { checkpoints } = peer.network;
    checkpoints.follow(true);
    await network.until('the peer follows the votes', () => checkpoints.peers.length > 0);
    const [vote] = votesOfCommit((await readCheckpoint(network, 1)).commit!);
    const lie = encodeCheckpointVote(
      testVote(offender, { ...vote!, headerHash: new Uint8Array(32) }, genesis.networkId),
    );
    await network.until('the offender is slashed', async () => {
      checkpoints.publish(lie);
      return (await stakeOf(network, LIAR)) === stake - stake / 20n;
    });
  } finally {
    await peer.stop();
  }
}

/** A slash pauses a validator, and the later parts need all four. */
async function unpause(network: TestNetwork, nodes: readonly number[]): Promise<void> {
  await network.advance(Number((await network.client(1).params()).get('validator_minimum_pause_blocks')));
  const client = new Client(network.node(1).rpc_url);
  const owner = signerFromKey((await loadKey(network.layout.ownerKey)).seed);
  for (const node of nodes) {
    await client.send(owner, messages.send({ from: owner.address, to: network.node(node).address, amount: FEE_UPOKT }));
    await network.json('validator', 'unpause', network.home(node).validatorKey, '--wait');
  }
  await network.advanceUntil('all validators are in the set', async () => {
    const { validators } = await readValidators(network, 1, await network.height(1));
    return validators.length === network.numbers.length;
  });
}

async function keyOf(network: TestNetwork, node: number) {
  const { seed, publicKey, address } = await loadKey(network.home(node).validatorKey);
  return { ...testValidators(1)[0]!, seed, publicKey: fromHex(publicKey), address: fromHex(address) };
}

async function stakeOf(network: TestNetwork, node: number): Promise<bigint> {
  return (await network.client(1).actor('validator', network.node(node).address))!.stakedAmount;
}
