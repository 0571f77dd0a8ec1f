import assert from 'node:assert/strict';
import { fromBinary } from '@bufbuild/protobuf';
import { clientStatus } from '#actors/pocket/ibc-relayer/core/client.ts';
import { validatorSet } from '#chain/consensus/validators.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { type Header, SignedHeaderSchema, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { checkpointSet, encodeCheckpointSet, encodeSignedHeader } from '#chain/ibc/checkpoint.ts';
import { checkpointSignBytes } from '#chain/ibc/checkpoint-vote.ts';
import { cometHeaderHash } from '#chain/ibc/tendermint/hashes.ts';
import type { LoadedKey } from '#keys/keystore.ts';
import { until } from '#test/support/command.ts';
import { step } from '#test/support/step.ts';
import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { WAIT_LIMIT_MS } from '../cli.ts';
import { outbound, send } from '../leg.ts';
import type { Route } from '../link.ts';
import type { Network } from '../network.ts';
import { storedHeights, submitUpdate } from '../updates.ts';
import type { World } from '../world.ts';

const FORGERS = [1, 2];
const HONEST = 3;

/** Every false checkpoint freezes its client. Only the first is slashed, because its signers then stay paused. */
export async function testFalseCheckpoints({ network, pairs }: World): Promise<void> {
  for (const [index, { name, links, cosmos }] of pairs.entries()) {
    await step(`${name}: the relayer freezes a client that took a false checkpoint`, () =>
      expose(network, links[0].from(cosmos.user), { isTruthFirst: false, isSlashed: index === 0 }),
    );
    await step(`${name}: a second checkpoint of one height freezes the client`, () =>
      expose(network, links[1].from(cosmos.user), { isTruthFirst: true, isSlashed: false }),
    );
  }
}

interface Exposure {
  /** Whether the client gets the true checkpoint before the false one. */
  readonly isTruthFirst: boolean;
  readonly isSlashed: boolean;
}

/** @param route from the Cosmos chain */
async function expose(network: Network, route: Route, { isTruthFirst, isSlashed }: Exposure): Promise<void> {
  const { link, from } = route;
  const { client } = from;
  const readStakes = () =>
    Promise.all([...FORGERS, HONEST].map(async (n) => (await network.validator(n)).stakedAmount));
  const before = await readStakes();
  const view = await client.load();
  const findTruth = async () => {
    const newest = await client.source.latestHeader();
    return newest.header.height > view.latest.height + 1n && newest;
  };
  await network.advance(2);
  const truth = await until('a new checkpoint', findTruth, WAIT_LIMIT_MS);
  if (isTruthFirst) await client.host.submit(await client.updatesTo(view, truth));

  // At the client's first height the forgers had most of the stake, even if they have unstaked since.
  const [first] = await storedHeights(client);
  await submitUpdate(
    client,
    first!,
    forge(truth.header, await Promise.all(FORGERS.map((n) => network.validatorKey(n)))),
  );
  assert.equal(clientStatus(await client.load()), isTruthFirst ? 'frozen' : 'active');

  await link.withRelayer(async () => {
    await until('the client is frozen', async () => clientStatus(await client.load()) === 'frozen', WAIT_LIMIT_MS);
    const areSlashed = async () => (await readStakes()).every((stake, i) => i >= FORGERS.length || stake < before[i]!);
    if (isSlashed) await network.chain.advanceDuring(until('the signers are slashed', areSlashed, WAIT_LIMIT_MS));
  });
  // Evidence that is still in a mempool would slash now.
  await network.advance();
  const percent = BigInt((await network.client.params()).get('double_sign_burn_percentage')!);
  const expected = before.map((stake, i) =>
    isSlashed && i < FORGERS.length ? stake - (stake * percent) / 100n : stake,
  );
  assert.deepEqual(await readStakes(), expected);
  assert.equal(await link.clientStatus(from), 'frozen');
  await assert.rejects(send(outbound(route), 1n), /Frozen/);
}

/** A checkpoint with another state hash, in which the signers are the only validators. */
function forge(truth: Header, signers: readonly LoadedKey[]) {
  const members = signers.map(({ address, seed }) => ({
    address: fromHex(address),
    publicKey: publicKeyOf(seed),
    power: 1n,
    serviceUrl: '',
  }));
  const validators = checkpointSet(validatorSet(members));
  const header = {
    ...truth,
    appHash: sha256(truth.appHash),
    validatorsHash: validators.hash,
    nextValidatorsHash: validators.hash,
  };
  const { seconds, nanos } = truth.time!;
  const blockId = { headerHash: cometHeaderHash(header), partCount: 1, partsHash: truth.dataHash };
  const content = { height: truth.height, round: 0, ...blockId, seconds, nanos };
  const signBytes = checkpointSignBytes(truth.chainId, content);
  const signatures = new Map(signers.map(({ address, seed }) => [address, sign(seed, signBytes)]));
  const signed = encodeSignedHeader({ header, content, signBytes, validators, nextValidators: validators }, signatures);
  return {
    signedHeader: fromBinary(SignedHeaderSchema, signed),
    validatorSet: fromBinary(ValidatorSetSchema, encodeCheckpointSet(validators)),
  };
}
