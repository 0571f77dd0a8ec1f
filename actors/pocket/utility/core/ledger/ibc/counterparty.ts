import type { ConnectionEnd } from '#chain/gen/ibc/connection_pb.ts';
import { ibcTrieKey } from '#chain/ibc/entries.ts';
import { knownSpecs } from '#chain/ibc/ics23/specs.ts';
import { verifyMembership, verifyNonMembership } from '#chain/ibc/ics23/verify.ts';
import type { IbcHeight } from '#chain/ibc/tendermint/height.ts';
import { toNs } from '#chain/ibc/tendermint/time.ts';
import { activeClient, consensusStateAt } from './clients.ts';
import type { IbcContext } from './context.ts';

/** The other chain's state at one height, as the client of a connection knows it. */
export interface CounterpartyState {
  readonly timeNs: bigint;
  /** @param value null to verify that the key is absent @throws IBC_PROOF_INVALID */
  verify(key: string, value: Uint8Array | null, proof: Uint8Array): void;
}

/** @throws IBC_UNKNOWN, IBC_CLIENT_FROZEN, IBC_CLIENT_EXPIRED, IBC_HEIGHT_UNKNOWN */
export function counterpartyAt(
  context: IbcContext,
  { clientId, counterparty }: Pick<ConnectionEnd, 'clientId' | 'counterparty'>,
  height: IbcHeight | undefined,
): CounterpartyState {
  const client = activeClient(context, clientId);
  const { timestamp, root } = consensusStateAt(context, client, height);
  const specs = knownSpecs(client.state.proofSpecs)!;
  return {
    timeNs: toNs(timestamp),
    verify(key, value, proof) {
      const path = [counterparty!.prefix!.keyPrefix, ibcTrieKey(key)] as const;
      if (value === null) verifyNonMembership(specs, root!.hash, path, proof);
      else verifyMembership(specs, root!.hash, path, value, proof);
    },
  };
}
