import { create, type MessageInitShape } from '@bufbuild/protobuf';
import type { LightClient } from '#actors/pocket/ibc-relayer/light-client.ts';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { pack } from '#chain/ibc/messages.ts';
import { heightOf, revisionOf } from '#chain/ibc/tendermint/height.ts';

/** The heights that the client has stored, in ascending order. */
export async function storedHeights(client: LightClient): Promise<bigint[]> {
  const { id, state } = await client.load();
  const { items } = await client.host.consensusStates(id, revisionOf(state.chainId), null, 1_000);
  return items.map(({ height }) => height).sort((a, b) => Number(a - b));
}

/** Submits one update without the relayer's own checks, so that only the host chain validates it. */
export async function submitUpdate(
  { host, source, id }: LightClient,
  trusted: bigint,
  header: Pick<MessageInitShape<typeof HeaderSchema>, 'signedHeader' | 'validatorSet'>,
): Promise<void> {
  const trustedHeight = heightOf((await source.head()).chainId, trusted);
  const update = { ...header, trustedHeight, trustedValidators: await source.validators(trusted + 1n) };
  await host.submit([create(MsgUpdateClientSchema, { clientId: id, clientMessage: pack(HeaderSchema, update) })]);
}
