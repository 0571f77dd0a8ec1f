import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { create, fromBinary } from '@bufbuild/protobuf';
import { fromHex, toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { SignedHeaderSchema, ValidatorSetSchema } from '../../actors/pocket/chain/gen/ibc/cometbft_pb.ts';
import { ClientStateSchema, HeaderSchema } from '../../actors/pocket/chain/gen/ibc/tendermint_pb.ts';
import { parseGenesis } from '../../actors/pocket/chain/genesis/parse-genesis.ts';
import { encodeSignedHeader } from '../../actors/pocket/chain/ibc/checkpoint.ts';
import { encodeCheckpointVote, votesOfCommit } from '../../actors/pocket/chain/ibc/checkpoint-vote.ts';
import { NS_PER_MS } from '../../actors/pocket/chain/ibc/tendermint/time.ts';
import { consensusStateOf, verifyUpdate } from '../../actors/pocket/chain/ibc/tendermint/verify-header.ts';
import { testCheckpoint, testVote } from '../../actors/pocket/chain/ibc/testing/checkpoints.ts';
import { testHeader, testValidators } from '../../actors/pocket/chain/testing/fixtures.ts';
import { loadKey } from '../../actors/pocket/keys/keystore.ts';
import { seedOf, testNode } from '../../actors/pocket/p2p/testing/network.ts';
import { localnetLayout } from '../../local-network/files.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { NodeClient } from '../../sdk/node/node-client.ts';
import { openSql } from '../support/checks/chain-audit.ts';
import { potoroo, potorooJson } from '../support/command.ts';
import { editConfig, wipeHome } from '../support/edit-config.ts';
import { MovedSigner } from '../support/faults/moved-signer.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';
import { step } from '../support/step.ts';

/** The scenario `checkpoints`: four real validators, from turning the feature `ibc` on until turning it off. */

const ALL = [1, 2, 3, 4];
const WINDOW = 64;
/** Ten seconds, in which a command on a busy machine has committed its transaction. */
const NOTICE_BLOCKS = 40;
const GENESIS = {
  block_interval_ms: 250,
  empty_block_interval_ms: 250,
  params: { validator_maximum_missed_blocks: '100000', validator_minimum_stake: '1' },
};

const directory = temporaryDirectory();
let network: LocalNetwork;
let clients: NodeClient[];
let signer: MovedSigner | undefined;
/** The first height with a checkpoint, and the one that changes the validator set. */
let first: number;
let change: number;

const genesis = () => parseGenesis(readFileSync(network.home(1).genesis, 'utf8'));

async function checkpointerPhase(node: number): Promise<string | undefined> {
  const { actors } = await network.query<{ actors: { name: string; phase: string }[] }>(node, '/v1/node/actors');
  return actors.find(({ name }) => name === 'checkpointer')?.phase;
}

async function checkpoint(node: number, height: number) {
  const answer = (await clients[node - 1]!.postJson('/v1/ibc/checkpoint', { height })) as { signed_header: string };
  return fromBinary(SignedHeaderSchema, fromHex(answer.signed_header));
}

async function validators(node: number, height: number) {
  const answer = (await clients[node - 1]!.postJson('/v1/ibc/validators', { height })) as { validator_set: string };
  return fromBinary(ValidatorSetSchema, fromHex(answer.validator_set));
}

/** Updates a 07-tendermint client through these heights, with what one node serves. */
async function follow(node: number, heights: number[]): Promise<void> {
  const client = create(ClientStateSchema, {
    chainId: genesis().networkId,
    trustLevel: { numerator: 1n, denominator: 3n },
    trustingPeriod: { seconds: 3_600n },
    maxClockDrift: { seconds: 60n },
  });
  const served = (height: number) =>
    network.until(`checkpoint ${height} on node ${node}`, () => checkpoint(node, height));
  let trusted = consensusStateOf((await served(heights[0]!)).header!);
  for (const [index, height] of heights.slice(1).entries()) {
    const update = create(HeaderSchema, {
      signedHeader: await served(height),
      validatorSet: await validators(node, height),
      trustedHeight: { revisionHeight: BigInt(heights[index]!) },
      trustedValidators: await validators(node, heights[index]! + 1),
    });
    trusted = verifyUpdate(client, trusted, update, BigInt(Date.now()) * NS_PER_MS);
  }
}

/** Waits until the nodes have these checkpoints by themselves. It reads their databases, as a request prompts them. */
async function stored(nodes: number[], from: number, to = from): Promise<void> {
  for (const node of nodes) {
    const sql = openSql(network.node(node).psql_url!);
    const count = async () => (await sql`select from ibc_checkpoint where height between ${from} and ${to}`).length;
    await network
      .until(`node ${node} has the checkpoints ${from} to ${to}`, async () => (await count()) === to - from + 1)
      .finally(() => sql.end());
  }
}

async function switchFeature(state: 'on' | 'off'): Promise<number> {
  // A feature switches at the start of a session.
  const height = 10 * Math.ceil((await network.height(1)) / 10) + NOTICE_BLOCKS;
  const owner = localnetLayout(network.directory).ownerKey;
  await network.json('governance', 'feature', owner, 'ibc', state, String(height), '--wait');
  return height;
}

async function keyOf(node: number) {
  const { seed, publicKey, address } = await loadKey((node === 4 ? signer!.home : network.home(node)).validatorKey);
  return { ...testValidators(1)[0]!, seed, publicKey: fromHex(publicKey), address: fromHex(address) };
}

async function stakeOf(node: number): Promise<bigint> {
  const list: { address: string; staked_amount: string }[] = await network.json('validator', 'list');
  const address = toHex((await keyOf(node)).address);
  return BigInt(list.find((one) => one.address === address)!.staked_amount);
}

before(async () => {
  network = LocalNetwork.withGenesis(join(directory, 'network'), GENESIS, '--no-relays');
  await network.allRunning();
  clients = network.nodes.map(({ rpc_url }) => new NodeClient(rpc_url));
});

after(async () => {
  for (const client of clients) client.close();
  await network.end();
  await signer?.process.end('SIGTERM');
});

test('checkpoints on four validators', async (t) => {
  await step('have no actor until governance turns the feature on, and begin at its height', async () => {
    await network.reaches(3);
    assert.equal(await checkpointerPhase(1), undefined);
    await assert.rejects(checkpoint(1, 0), /CHECKPOINT_NOT_FOUND|no complete checkpoint/);
    first = await switchFeature('on');
    await stored(ALL, first, first + 10);
    for (const node of ALL) await follow(node, [first, first + 1, first + 5]);
    await assert.rejects(checkpoint(1, first - 1), /no complete checkpoint/);
  });

  await step('are complete after kill -9 of all nodes, one of which now has a remote signer', async () => {
    const height = await network.height(1);
    await network.control('kill', ...ALL);
    signer = await MovedSigner.from(network.home(4), join(directory, 'signer'));
    // For the next step: the second crash makes a group back off.
    for (const node of [1, 2])
      editConfig(network.home(node), (config) => ({ ...config, supervision: { max_restarts: 1 } }));
    await network.control('start', ...ALL);
    await stored(ALL, first, height + 10);
  });

  await step('complete a change of the set that happened while half of the checkpointers were down', async () => {
    const crash = async (node: number) => {
      const phase = await checkpointerPhase(node);
      if (phase === 'running')
        await potoroo('actor', 'kill', 'checkpointer', '--by', 'throw', '--home', network.home(node).home);
      return phase === 'resting';
    };
    await Promise.all([1, 2].map((node) => network.until(`the group of node ${node} backs off`, () => crash(node))));
    // A false header of a future height, as another chain might have received it. Slashing pauses its signer.
    const offender = await keyOf(3);
    const stake = await stakeOf(3);
    const forged = testCheckpoint({ ...testHeader(), networkId: genesis().networkId, height: 1_000_000n }, [offender]);
    const { signature } = testVote(offender, forged.content, genesis().networkId);
    const signedHeader = encodeSignedHeader(forged, new Map([[toHex(offender.address), signature]]));
    const file = join(directory, 'forged.json');
    writeFileSync(file, JSON.stringify({ signed_header: toHex(signedHeader) }));
    const { results } = await network.json('ibc', 'evidence', file);
    const committed = () =>
      clients[0]!.postJson('/v1/query/tx', { hash: results[0].hash }) as Promise<{ height: number }>;
    change = await network.until('the evidence is committed', async () => (await committed()).height || undefined);
    assert.equal(await stakeOf(3), stake - stake / 20n);
    const again = await potoroo('ibc', 'evidence', file, '--dir', network.directory);
    assert.deepEqual([again.code, /EVIDENCE_PUNISHED/.test(again.stdout)], [1, true]);

    await network.until('the change leaves the window', async () => {
      await Promise.all([1, 2].map(crash));
      return (await network.height(1)) > change + WINDOW;
    });
    await stored(ALL, change);
    // The three validators left must all sign, even the remote one. The height after the change is signed on request.
    await follow(2, [first, change, change + 1, await network.height(2)]);
  });

  await step('are fetched by a node that syncs from genesis: set changes by itself, others on request', async () => {
    await network.control('stop', 3);
    wipeHome(network.home(3).home);
    await network.control('start', 3);
    await stored([3], change);
    await follow(3, [first, change, await network.height(3)]);
  });

  await step('a false vote in gossip is reported by the node that receives it', async () => {
    const [offender, stake] = [await keyOf(2), await stakeOf(2)];
    const peers = [`/ip4/127.0.0.1/tcp/${network.node(1).ports.p2p}`];
    const peer = await testNode({ genesis: genesis(), seed: seedOf(9), peers, discover: false });
    t.after(() => peer.stop());
    const { checkpoints } = peer.network;
    checkpoints.follow(true);
    await network.until('the peer follows the votes', () => checkpoints.peers.length > 0);
    const [vote] = votesOfCommit((await checkpoint(1, 0)).commit!);
    const lie = encodeCheckpointVote(
      testVote(offender, { ...vote!, headerHash: new Uint8Array(32) }, genesis().networkId),
    );
    await network.until('the offender is slashed', async () => {
      checkpoints.publish(lie);
      return (await stakeOf(2)) === stake - stake / 20n;
    });
  });

  await step('stop with their actor when the feature is turned off, and leave a sound database', async () => {
    const last = (await switchFeature('off')) - 1;
    await network.reaches(last + 1);
    await network.until('the checkpointer has stopped', async () => (await checkpointerPhase(1)) === undefined);
    assert.ok((await checkpoint(1, 0)).header!.height <= last);
    await potorooJson('db', 'check', '--home', network.home(1).home);
  });
});
