import { create } from '@bufbuild/protobuf';
import { equalBytes } from '#chain/encoding/hex.ts';
import { MsgAcknowledgementSchema, MsgRecvPacketSchema, MsgTimeoutSchema } from '#chain/gen/ibc/channel_pb.ts';
import type { Header } from '#chain/gen/ibc/cometbft_pb.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import { destinationOf, hasTimedOut, packetCommitment, sourceOf } from '#chain/ibc/packet.ts';
import { ackKey, commitmentKey, receiptKey } from '#chain/ibc/paths.ts';
import { heightOf } from '#chain/ibc/tendermint/height.ts';
import { toNs } from '#chain/ibc/tendermint/time.ts';
import type { ProvenValue } from './chain.ts';
import type { Task } from './plan.ts';

/** The key whose presence or absence the task must prove. */
export function keyToProve({ action, packet }: Task): string {
  if (action === 'receive') return commitmentKey(sourceOf(packet), packet.sequence);
  return (action === 'acknowledge' ? ackKey : receiptKey)(destinationOf(packet), packet.sequence);
}

/** False if the state at this header does not show yet, or no longer shows, what the task needs. */
export function isProven({ action, packet }: Task, { value }: ProvenValue, header: Header): boolean {
  if (action === 'receive') return value !== null && equalBytes(value, packetCommitment(packet));
  if (action === 'acknowledge') return value !== null;
  return value === null && hasTimedOut(packet, heightOf(header.chainId, header.height), toNs(header.time));
}

/** @param acknowledgement only for the action `acknowledge` */
export function packetMessage(
  { action, packet }: Task,
  proof: Uint8Array,
  header: Header,
  acknowledgement?: Uint8Array,
): IbcMessage {
  const common = { packet, proofHeight: heightOf(header.chainId, header.height) };
  switch (action) {
    case 'receive':
      return create(MsgRecvPacketSchema, { ...common, proofCommitment: proof });
    case 'acknowledge':
      return create(MsgAcknowledgementSchema, { ...common, acknowledgement, proofAcked: proof });
    case 'timeout':
      // An unordered channel ignores the sequence, but ibc-go refuses 0.
      return create(MsgTimeoutSchema, { ...common, proofUnreceived: proof, nextSequenceRecv: packet.sequence });
  }
}
