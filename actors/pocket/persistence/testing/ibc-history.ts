import { create } from '@bufbuild/protobuf';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { PacketSchema } from '#chain/gen/ibc/channel_pb.ts';
import { ClientStateSchema, ConsensusStateSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { type IbcChange, ibcTrieKey } from '#chain/ibc/entries.ts';
import { PROOF_SPECS } from '#chain/ibc/ics23/specs.ts';
import { verifyMembership, verifyNonMembership } from '#chain/ibc/ics23/verify.ts';
import { encodeTransferData, voucherDenom } from '#chain/ibc/packet.ts';
import * as paths from '#chain/ibc/paths.ts';
import { encodeRateLimit } from '#chain/ibc/rate-limit.ts';
import * as values from '#chain/ibc/values.ts';
import { POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import type { AccountRow } from '../protocol.ts';
import { address } from './harness.ts';

const END = { portId: 'transfer', channelId: 'channel-0' };
/** The time of the harness's blocks, in seconds. */
const NOW_S = 1_800_000_000n;

export const HOLDER = toHex(address(2));
export const ATOM_PATH = 'transfer/channel-0/uatom';
export const OSMO_PATH = 'transfer/channel-0/uosmo';
export const [ATOM, OSMO] = [voucherDenom(ATOM_PATH), voucherDenom(OSMO_PATH)];
/** Neither SQL text nor PostgreSQL's JSON functions can hold all of it. */
const AWKWARD_TEXT = "it's\0\\";
export const RECEIPT_KEY = paths.receiptKey(END, 1n);
export const commitmentKey = (sequence: bigint): string => paths.commitmentKey(END, sequence);

const text = (value: string) => new TextEncoder().encode(value);
const ibc = (key: string, value: Uint8Array | null): IbcChange => ({ tree: 'ibc', key, value });
const token = (key: string, value: Uint8Array | null): IbcChange => ({ tree: 'token', key, value });
const amount = (key: string, value: bigint) => token(key, values.encodeTokenAmount(value));
const held = (denom: string, value: bigint) => amount(paths.balanceKey(HOLDER, denom), value);
const escrowed = (value: bigint) => amount(paths.escrowKey(END.channelId, 'upokt'), value);
const pool = (value: bigint): AccountRow[] => [{ address: POOL_IBC_ESCROW, amount: value }];
const minted = (path: string, supply: bigint) =>
  token(paths.denomKey(voucherDenom(path)), values.encodeDenom({ path, supply }));

/** A client that trusts for 100 s, and its newest consensus state. */
function client(number: number, chainId: string, height: bigint, ageS: bigint, isFrozen = false): IbcChange[] {
  const id = `07-tendermint-${number}`;
  const latestHeight = { revisionNumber: 4n, revisionHeight: height };
  const frozenHeight = { revisionHeight: isFrozen ? 1n : 0n };
  const state = { chainId, latestHeight, frozenHeight, trustingPeriod: { seconds: 100n } };
  const consensus = { timestamp: { seconds: NOW_S - ageS } };
  return [
    ibc(paths.clientStateKey(id), values.encodeClientState(create(ClientStateSchema, state))),
    ibc(
      paths.consensusStateKey(id, latestHeight),
      values.encodeConsensusState(create(ConsensusStateSchema, consensus)),
    ),
  ];
}

function sent(sequence: bigint, path: string, value: bigint): IbcChange[] {
  const data = encodeTransferData({
    amount: value,
    denom: path,
    memo: AWKWARD_TEXT,
    // Views show both forms as hex.
    sender: sequence % 2n === 0n ? HOLDER : toBech32(HOLDER, 'test'),
    receiver: 'cosmos1x',
  });
  const packet = {
    sequence,
    sourcePort: END.portId,
    sourceChannel: END.channelId,
    data,
    timeoutTimestamp: 2n ** 64n - 1n,
  };
  return [
    ibc(commitmentKey(sequence), new Uint8Array(32).fill(Number(sequence))),
    token(paths.packetKey(END.channelId, sequence), values.encodePacket(create(PacketSchema, packet))),
  ];
}

function closed(sequence: bigint): IbcChange[] {
  return [ibc(commitmentKey(sequence), null), token(paths.packetKey(END.channelId, sequence), null)];
}

/** An inflow of 10 a minute. Of 7 that have arrived, 4 are older than that. */
function limited(channelId: string, denom: string): IbcChange {
  const slots = [
    { endMs: (NOW_S - 60n) * 1_000n, amount: 4n },
    { endMs: NOW_S * 1_000n, amount: 3n },
  ];
  const quotas = { inflow: { max: 10n, slots }, outflow: { max: null, slots: [] } };
  const limit = { windowMs: 60_000n, ...quotas, pending: 1n, firstSequence: 1n };
  return token(paths.rateLimitKey(channelId, denom), encodeRateLimit(limit));
}

const CONNECTION = {
  clientId: '07-tendermint-0',
  state: 3 as const,
  counterparty: { clientId: 'c', connectionId: 'n' },
};
const CHANNEL = {
  state: 3 as const,
  connectionHops: ['connection-0'],
  counterparty: { portId: 'p', channelId: 'channel-7' },
};

const RATE_LIMITS = [
  limited('channel-1', ATOM),
  limited('channel-1', 'upokt'),
  limited('channel-10', voucherDenom('unseen')),
];

/**
 * What seven consecutive blocks change, as the ledger would write it. Packets 2 and 3 are open after the fourth, and 3
 * and 10 after the last.
 */
export const IBC_HISTORY: readonly { ibc: IbcChange[]; pools?: AccountRow[] }[] = [
  {
    ibc: [
      ...client(0, 'hub-4', 9n, 100n),
      ibc(paths.connectionKey('connection-0'), values.encodeConnection(CONNECTION)),
      ibc(paths.channelKey(END), values.encodeChannel(CHANNEL)),
    ],
  },
  { ibc: [...sent(1n, 'upokt', 30n), ...sent(2n, 'upokt', 5n), escrowed(35n)], pools: pool(35n) },
  {
    ibc: [
      ibc(RECEIPT_KEY, Uint8Array.of(1)),
      ibc(paths.ackKey(END, 1n), new Uint8Array(32).fill(9)),
      ...[minted(ATOM_PATH, 2n ** 127n), held(ATOM, 2n ** 127n), minted(OSMO_PATH, 8n), held(OSMO, 8n)],
    ],
  },
  // The first packet is refunded, and a whole balance is burned on its way home.
  { ibc: [...closed(1n), escrowed(5n), ...sent(3n, OSMO_PATH, 8n), held(OSMO, 0n)], pools: pool(5n) },
  {
    ibc: [
      ...closed(2n),
      ...client(1, 'hub-4', 20n, 1n),
      ibc(paths.substituteKey('07-tendermint-0'), text('07-tendermint-1')),
    ],
  },
  { ibc: [...client(2, AWKWARD_TEXT, 1n, 100n), ...client(10, 'hub-4', 1n, 1n, true)] },
  { ibc: [...sent(10n, 'upokt', 1n), escrowed(6n), ...RATE_LIMITS], pools: pool(6n) },
];

/** Verifies a proof as another chain would. @throws IBC_PROOF_INVALID */
export function verifyIbcProof(
  stateHash: Uint8Array,
  key: string,
  { value, proof }: { value: Uint8Array | null; proof: Uint8Array },
): void {
  const path = [ibcTrieKey(paths.COMMITMENT_PREFIX), ibcTrieKey(key)] as const;
  if (value === null) verifyNonMembership(PROOF_SPECS.potoroo, stateHash, path, proof);
  else verifyMembership(PROOF_SPECS.potoroo, stateHash, path, value, proof);
}
