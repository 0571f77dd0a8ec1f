import { create, fromBinary } from '@bufbuild/protobuf';
import { fromHex } from '#chain/encoding/hex.ts';
import { SignedHeaderSchema, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { ClientStateSchema, HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { consensusStateOf, verifyUpdate } from '#chain/ibc/tendermint/verify-header.ts';
import { openSql } from '#test/support/checks/chain-audit.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

export async function checkpointerPhase(network: TestNetwork, node: number): Promise<string | undefined> {
  const { actors } = await network.query<{ actors: { name: string; phase: string }[] }>(node, '/v1/node/actors');
  return actors.find(({ name }) => name === 'checkpointer')?.phase;
}

/** @param height default: the newest */
export async function readCheckpoint(network: TestNetwork, node: number, height?: number) {
  const answer = (await network.client(node).postJson('/v1/ibc/checkpoint', { height })) as { signed_header: string };
  return fromBinary(SignedHeaderSchema, fromHex(answer.signed_header));
}

export async function readValidators(network: TestNetwork, node: number, height: number) {
  const answer = (await network.client(node).postJson('/v1/ibc/validators', { height })) as { validator_set: string };
  return fromBinary(ValidatorSetSchema, fromHex(answer.validator_set));
}

/** Updates a 07-tendermint client through these heights, with what one node serves. */
export async function follow(network: TestNetwork, node: number, heights: number[]): Promise<void> {
  const client = create(ClientStateSchema, {
    chainId: network.status.network_id,
    trustLevel: { numerator: 1n, denominator: 3n },
    trustingPeriod: { seconds: 3_600n },
    maxClockDrift: { seconds: 60n },
  });
  const served = (height: number) =>
    network.until(`checkpoint ${height} on node ${node}`, () => readCheckpoint(network, node, height));
  let trusted = consensusStateOf((await served(heights[0]!)).header!);
  for (const [index, height] of heights.slice(1).entries()) {
    const update = create(HeaderSchema, {
      signedHeader: await served(height),
      validatorSet: await readValidators(network, node, height),
      trustedHeight: { revisionHeight: BigInt(heights[index]!) },
      trustedValidators: await readValidators(network, node, heights[index]! + 1),
    });
    trusted = verifyUpdate(client, trusted, update, BigInt(Date.now()) * NS_PER_MS);
  }
}

/** Waits until the nodes have these checkpoints by themselves. It reads their databases, as a request prompts them. */
export async function untilStored(network: TestNetwork, nodes: number[], from: number, to = from): Promise<void> {
  for (const node of nodes) {
    const sql = openSql(network.node(node).psql_url!);
    const count = async () => (await sql`select from ibc_checkpoint where height between ${from} and ${to}`).length;
    await network
      .until(`node ${node} has the checkpoints ${from} to ${to}`, async () => (await count()) === to - from + 1)
      .finally(() => sql.end());
  }
}
