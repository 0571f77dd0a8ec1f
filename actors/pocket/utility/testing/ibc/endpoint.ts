import assert from 'node:assert/strict';
import { create } from '@bufbuild/protobuf';
import { equalBytes } from '#chain/encoding/hex.ts';
import {
  State as ChannelState,
  MsgAcknowledgementSchema,
  MsgChannelOpenAckSchema,
  MsgChannelOpenConfirmSchema,
  MsgChannelOpenInitSchema,
  MsgChannelOpenTrySchema,
  MsgRecvPacketSchema,
  MsgTimeoutSchema,
  Order,
  type Packet,
} from '#chain/gen/ibc/channel_pb.ts';
import { MsgCreateClientSchema, MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import {
  MsgConnectionOpenAckSchema,
  MsgConnectionOpenConfirmSchema,
  MsgConnectionOpenInitSchema,
  MsgConnectionOpenTrySchema,
} from '#chain/gen/ibc/connection_pb.ts';
import { ClientStateSchema, ConsensusStateSchema, HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { ibcTrieKey } from '#chain/ibc/entries.ts';
import { PROOF_SPECS } from '#chain/ibc/ics23/specs.ts';
import { type IbcMessage, pack } from '#chain/ibc/messages.ts';
import {
  ACK_ERRORS,
  destinationOf,
  encodeAck,
  ICS20_VERSION,
  packetCommitment,
  pathPrefix,
  sourceOf,
  voucherDenom,
} from '#chain/ibc/packet.ts';
import {
  ackKey,
  channelKey,
  commitmentKey,
  connectionKey,
  escrowKey,
  packetKey,
  receiptKey,
} from '#chain/ibc/paths.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { CONNECTION_VERSION, decodePacket } from '#chain/ibc/values.ts';
import type { MessageRateLimit, MessageTransfer } from '#chain/transactions/messages.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { ALICE, BOB, type Forgery, IbcChain, ibcGenesis, OWNER, type Snapshot } from './ibc-chain.ts';

export const TRUSTING_MS = 100_000_000n;

export function createClientOf(snapshot: Snapshot, changed: object = {}) {
  const state = {
    chainId: snapshot.chainId,
    trustLevel: { numerator: 1n, denominator: 3n },
    trustingPeriod: { seconds: TRUSTING_MS / 1_000n },
    unbondingPeriod: { seconds: TRUSTING_MS },
    maxClockDrift: { seconds: 60n },
    frozenHeight: {},
    latestHeight: snapshot.height,
    proofSpecs: [...PROOF_SPECS.potoroo],
  };
  return create(MsgCreateClientSchema, {
    clientState: pack(ClientStateSchema, { ...state, ...changed }),
    consensusState: pack(ConsensusStateSchema, snapshot.consensusState),
  });
}

export function updateOf(clientId: string, trusted: Snapshot, { header }: Snapshot) {
  const { signedHeader, validatorSet } = header;
  const update = {
    signedHeader,
    validatorSet,
    trustedHeight: trusted.height,
    trustedValidators: trusted.header.validatorSet,
  };
  return create(MsgUpdateClientSchema, { clientId, clientMessage: pack(HeaderSchema, update) });
}

/** One side of a link. It builds the messages for its chain, with proofs from its client's latest state. */
export class Endpoint {
  readonly chain: IbcChain;
  other!: Endpoint;
  /** The newest state of the other chain that the client has. */
  seen!: Snapshot;
  clientId = '';
  connectionId = '';
  channelId = '';
  readonly portId = 'transfer';

  constructor(chain: IbcChain) {
    this.chain = chain;
  }

  /** Commits messages that must succeed, and returns the ID that they created. */
  must(...messages: IbcMessage[]): string {
    assert.equal(this.chain.relay(...messages), 'ok');
    return this.chain.created[0] ?? '';
  }

  createClient(): void {
    this.seen = this.other.chain.snapshot();
    this.clientId = this.must(createClientOf(this.seen));
  }

  /** The update to the other chain's present state. The caller commits it. */
  update(forgery?: Forgery) {
    const trusted = this.seen;
    this.seen = this.other.chain.snapshot(forgery);
    return updateOf(this.clientId, trusted, this.seen);
  }

  sync(forgery?: Forgery): this {
    this.must(this.update(forgery));
    return this;
  }

  connectionInit() {
    return create(MsgConnectionOpenInitSchema, { clientId: this.clientId, counterparty: this.#counterparty('') });
  }

  connectionTry() {
    const { connectionId } = this.other;
    return create(MsgConnectionOpenTrySchema, {
      clientId: this.clientId,
      counterparty: this.#counterparty(connectionId),
      counterpartyVersions: [CONNECTION_VERSION],
      proofHeight: this.seen.height,
      proofInit: this.seen.prove(connectionKey(connectionId)),
    });
  }

  connectionAck() {
    const { connectionId } = this.other;
    return create(MsgConnectionOpenAckSchema, {
      connectionId: this.connectionId,
      counterpartyConnectionId: connectionId,
      version: CONNECTION_VERSION,
      proofHeight: this.seen.height,
      proofTry: this.seen.prove(connectionKey(connectionId)),
    });
  }

  connectionConfirm() {
    const proofAck = this.seen.prove(connectionKey(this.other.connectionId));
    return create(MsgConnectionOpenConfirmSchema, {
      connectionId: this.connectionId,
      proofHeight: this.seen.height,
      proofAck,
    });
  }

  channelInit() {
    return create(MsgChannelOpenInitSchema, { portId: this.portId, channel: this.#channel(ChannelState.INIT, '') });
  }

  channelTry() {
    return create(MsgChannelOpenTrySchema, {
      portId: this.portId,
      channel: this.#channel(ChannelState.TRYOPEN, this.other.channelId),
      counterpartyVersion: ICS20_VERSION,
      proofHeight: this.seen.height,
      proofInit: this.seen.prove(channelKey(this.other)),
    });
  }

  channelAck() {
    return create(MsgChannelOpenAckSchema, {
      portId: this.portId,
      channelId: this.channelId,
      counterpartyChannelId: this.other.channelId,
      counterpartyVersion: ICS20_VERSION,
      proofHeight: this.seen.height,
      proofTry: this.seen.prove(channelKey(this.other)),
    });
  }

  channelConfirm() {
    const { portId, channelId, seen } = this;
    const proofAck = seen.prove(channelKey(this.other));
    return create(MsgChannelOpenConfirmSchema, { portId, channelId, proofHeight: seen.height, proofAck });
  }

  /** 100 uPOKT from ALICE to BOB, who has 1,000 seconds to receive them. */
  transferOf(changed: Partial<MessageTransfer> = {}): MessageTransfer {
    const timeoutNs = (this.chain.clock.nowMs + 1_000_000n) * NS_PER_MS;
    const terms = { channel: this.channelId, denom: 'upokt', amount: 100n, receiver: BOB.hex, timeoutNs, memo: '' };
    return { type: 'utility.MessageTransfer', from: ALICE.address, ...terms, ...changed };
  }

  /** Commits a transfer and returns its packet. */
  send(changed: Partial<MessageTransfer> = {}): Packet {
    assert.deepEqual(this.chain.do(this.transferOf(changed)), ['ok']);
    return this.packet(BigInt(this.chain.created[0]!.split('/')[1]!));
  }

  /** An open packet that this end has sent. */
  packet(sequence: bigint): Packet {
    return decodePacket(this.chain.values.token.get(packetKey(this.channelId, sequence))!);
  }

  receive(packet: Packet) {
    const proofCommitment = this.seen.prove(commitmentKey(sourceOf(packet), packet.sequence));
    return create(MsgRecvPacketSchema, { packet, proofCommitment, proofHeight: this.seen.height });
  }

  /** Receives a packet that the other chain has committed without its ledger. Returns `ok` or the error code. */
  receiveForged(packet: Packet): string {
    this.sync({ values: { [commitmentKey(this.other, packet.sequence)]: packetCommitment(packet) } });
    return this.chain.relay(this.receive(packet));
  }

  acknowledge(packet: Packet, acknowledgement: Uint8Array) {
    const proofAcked = this.seen.prove(ackKey(destinationOf(packet), packet.sequence));
    return create(MsgAcknowledgementSchema, { packet, acknowledgement, proofAcked, proofHeight: this.seen.height });
  }

  timeOut(packet: Packet) {
    const proofUnreceived = this.seen.prove(receiptKey(destinationOf(packet), packet.sequence));
    return create(MsgTimeoutSchema, { packet, proofUnreceived, proofHeight: this.seen.height });
  }

  /** The error in the acknowledgement that this end wrote, null for success, or undefined if it wrote none. */
  ackOf({ sequence }: Packet) {
    const hash = this.chain.values.ibc.get(ackKey(this, sequence)) ?? new Uint8Array();
    return [null, ...ACK_ERRORS].find((error) => equalBytes(sha256(encodeAck(error)), hash));
  }

  /** Relays a packet of this end, and its acknowledgement. */
  deliver(packet: Packet) {
    const to = this.other;
    to.must(to.update(), to.receive(packet));
    const error = to.ackOf(packet)!;
    this.must(this.update(), this.acknowledge(packet, encodeAck(error)));
    return error;
  }

  /** OWNER's limit for uPOKT with a window of an hour. The caller adds a maximum. */
  rateLimitOf(changed: Partial<MessageRateLimit>): MessageRateLimit {
    const terms = { channel: this.channelId, denom: 'upokt', maxInflow: null, maxOutflow: null, windowMs: 3_600_000n };
    return { type: 'utility.MessageRateLimit', signer: OWNER.address, ...terms, ...changed };
  }

  #counterparty(connectionId: string) {
    return { clientId: this.other.clientId, connectionId, prefix: { keyPrefix: ibcTrieKey('ibc') } };
  }

  #channel(state: ChannelState, channelId: string) {
    const counterparty = { portId: this.other.portId, channelId };
    return {
      state,
      ordering: Order.UNORDERED,
      counterparty,
      connectionHops: [this.connectionId],
      version: ICS20_VERSION,
    };
  }
}

export type Link = readonly [Endpoint, Endpoint];

const LATEST = { protocol_version: LATEST_VERSION };

/** Gives each chain a client of the other. */
export function withClients(
  first = new IbcChain(ibcGenesis('a-1', LATEST)),
  second = new IbcChain(ibcGenesis('b', LATEST), first.clock),
): Link {
  const [a, b] = [new Endpoint(first), new Endpoint(second)];
  [a.other, b.other] = [b, a];
  a.createClient();
  b.createClient();
  return [a, b];
}

export function withConnection([a, b]: Link = withClients()): Link {
  a.connectionId = a.must(a.connectionInit());
  b.connectionId = b.must(b.update(), b.connectionTry());
  a.must(a.update(), a.connectionAck());
  b.must(b.update(), b.connectionConfirm());
  return [a, b];
}

/** The ends get different IDs, so that a mix-up shows. */
export function withChannel([a, b]: Link = withConnection()): Link {
  b.must(b.channelInit());
  a.channelId = a.must(a.channelInit());
  b.channelId = b.must(b.update(), b.channelTry());
  a.must(a.update(), a.channelAck());
  b.must(b.update(), b.channelConfirm());
  return [a, b];
}

/** A channel between two chains, from their clients on. */
export const linkChains = (first: IbcChain, second?: IbcChain): Link =>
  withChannel(withConnection(withClients(first, second)));

export const escrowAt = ({ chain, channelId }: Endpoint, denom = 'upokt') =>
  chain.amountAt(escrowKey(channelId, denom));
/** The name that a token of this path gets when it arrives at an end. */
export const voucherAt = (end: Endpoint, path = 'upokt') => voucherDenom(pathPrefix(end) + path);
