import assert from 'node:assert/strict';
import { isProven, keyToProve, packetMessage } from '#actors/pocket/ibc-relayer/core/packet-messages.ts';
import type { Task } from '#actors/pocket/ibc-relayer/core/plan.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import { encodeAck, encodeTransferData, parseTransferData } from '#chain/ibc/packet.ts';
import { until } from '#test/support/command.ts';
import { WAIT_LIMIT_MS } from '../cli.ts';
import { type Leg, outbound, SHORT_TIMEOUT_MS, send, watchBalances } from '../leg.ts';
import { type End, openSequences, type Route } from '../link.ts';
import { advancePast } from '../time.ts';
import { stepWithEach, type World } from '../world.ts';

/** How each kind of chain words a refusal. A message that fails for another reason has tested nothing. */
const REASONS = {
  proof: { potoroo: /IBC_PROOF_INVALID/, cosmos: /(commitment|acknowledgement) verification|membership proof/ },
  channel: { potoroo: /IBC_PACKET_INVALID/, cosmos: /doesn't match the counterparty's channel/ },
  late: { potoroo: /IBC_TIMEOUT/, cosmos: /timeout elapsed/ },
  early: { potoroo: /IBC_TIMEOUT/, cosmos: /timeout not reached/ },
  packet: { potoroo: /IBC_PACKET_INVALID/, cosmos: /commitment bytes are not equal/ },
};
const [AMOUNT, LATE_AMOUNT] = [100n, 7n];

/** Each chain refuses wrong packets, timeouts and acknowledgements. Repeated messages move nothing. */
export function testWrongPackets(world: World): Promise<void> {
  const title = 'altered, repeated, late and misdirected packets move nothing, in both directions';
  return stepWithEach(world, title, async ({ links, potoroo, cosmos }) => {
    for (const { user } of [potoroo, cosmos]) await relayByHand(outbound(links[0].from(user)), links[1].from(user));
  });
}

/** Takes one packet to its acknowledgement and one to its timeout, with wrong messages before each true one. */
async function relayByHand(leg: Leg, other: Route): Promise<void> {
  const { from, to } = leg;
  const assertChanges = await watchBalances(leg);
  const assertOtherChanges = await watchBalances(outbound(other));
  await send(leg, AMOUNT);
  await send(leg, LATE_AMOUNT, { timeoutMs: SHORT_TIMEOUT_MS });
  const sequences = await openSequences(from);
  const findPackets = async () => {
    const found = await from.client.host.packets(from.channel, sequences);
    return found.length === 2 && (found.sort((a, b) => Number(a.sequence - b.sequence)) as [Packet, Packet]);
  };
  const [packet, late] = await until('both packets are indexed', findPackets, WAIT_LIMIT_MS);
  assert.equal(parseTransferData(packet.data)!.sender, from.user.address);
  await advancePast(to, late.timeoutTimestamp);
  const debit = -AMOUNT - LATE_AMOUNT;

  const [receiveLate, receive] = await prove(
    [to, other.to],
    [
      { action: 'receive', packet: late },
      { action: 'receive', packet },
    ],
  );
  await refuse(to, 'proof', receive!(withAmount(packet, 2n * AMOUNT)));
  await refuse(to, 'proof', receive!({ sequence: late.sequence + 1n }));
  await refuse(to, 'late', receiveLate!());
  await refuse(to, 'proof', receiveLate!({ timeoutTimestamp: packet.timeoutTimestamp }));
  // The other channel joins the same two chains, and its client has the same header.
  await refuse(to, 'channel', receive!({ destinationChannel: other.to.channel }));
  await refuse(to, 'proof', receive!({ sourceChannel: other.from.channel, destinationChannel: other.to.channel }));
  await assertChanges(debit, 0n);

  const [timeOutLate, timeOutEarly] = await prove(
    [from],
    [
      { action: 'timeout', packet: late },
      { action: 'timeout', packet },
    ],
  );
  await refuse(from, 'early', timeOutEarly!());
  await refuse(from, 'packet', timeOutEarly!({ timeoutTimestamp: late.timeoutTimestamp }));
  await refuse(from, 'packet', timeOutLate!(withAmount(late, AMOUNT)));
  await assertChanges(debit, 0n);

  for (let times = 0; times < 2; times++) {
    await Promise.all([to.client.host.submit([receive!()]), from.client.host.submit([timeOutLate!()])]);
    await assertChanges(-AMOUNT, AMOUNT);
  }

  const [acknowledge] = await prove([from], [{ action: 'acknowledge', packet }]);
  await refuse(from, 'proof', acknowledge!({}, encodeAck('IBC_RECEIVER_INVALID')));
  await leg.link.relay({ acknowledged: 1 });
  await from.client.host.submit([acknowledge!({}, encodeAck(null))]);
  await assertChanges(-AMOUNT, AMOUNT);
  await assertOtherChanges(-AMOUNT, 0n);
}

/** Builds a message with a true proof, for a packet that may be altered. */
type Builder = (changes?: Partial<Packet>, acknowledgement?: Uint8Array) => IbcMessage;

/** Waits for a header that proves the first task, updates these ends' clients to it, and proves all tasks there. */
async function prove(ends: readonly End[], tasks: readonly Task[]): Promise<Builder[]> {
  const views = await Promise.all(ends.map(({ client }) => client.load()));
  const poll = async () => {
    const proofs = await ends[0]!.client.prove(tasks.map(keyToProve));
    return isProven(tasks[0]!, proofs.values[0]!, proofs.signedHeader.header) && proofs;
  };
  const { signedHeader, values } = await until('the packets can be proven', poll, WAIT_LIMIT_MS);
  const updates = await Promise.all(ends.map(({ client }, i) => client.updatesTo(views[i]!, signedHeader)));
  if (updates.flat().length > 0) await ends[0]!.client.host.submit(updates.flat());
  return tasks.map(
    ({ action, packet }, i) =>
      (changes, acknowledgement) =>
        packetMessage(
          { action, packet: { ...packet, ...changes } },
          values[i]!.proof,
          signedHeader.header,
          acknowledgement,
        ),
  );
}

function withAmount({ data }: Packet, amount: bigint): Partial<Packet> {
  return { data: encodeTransferData({ ...parseTransferData(data)!, amount }) };
}

function refuse({ client, user }: End, reason: keyof typeof REASONS, message: IbcMessage): Promise<void> {
  return assert.rejects(client.host.submit([message]), { code: 'IBC_TX_FAILED', message: REASONS[reason][user.kind] });
}
