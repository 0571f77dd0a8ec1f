/** Decisions about 07-tendermint clients. */

import { create } from '@bufbuild/protobuf';
import { min } from '#chain/encoding/bigint.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { MsgCreateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import type { Header } from '#chain/gen/ibc/cometbft_pb.ts';
import {
  type ClientState,
  ClientStateSchema,
  type ConsensusState,
  ConsensusStateSchema,
} from '#chain/gen/ibc/tendermint_pb.ts';
import type { ProofSpecs } from '#chain/ibc/ics23/specs.ts';
import { type IbcMessage, pack } from '#chain/ibc/messages.ts';
import { isExpired } from '#chain/ibc/tendermint/client-state.ts';
import { heightOf, isZeroHeight } from '#chain/ibc/tendermint/height.ts';
import { fromNs, NS_PER_SECOND, toNs } from '#chain/ibc/tendermint/time.ts';
import { consensusStateOf } from '#chain/ibc/tendermint/verify-header.ts';
import { CodedError } from '#runtime/errors.ts';
import type { StoredState } from './chain.ts';

const TRUST_LEVEL = { numerator: 1n, denominator: 3n };
const DEFAULT_CLOCK_DRIFT_NS = 60n * NS_PER_SECOND;
/** With less, an outage of a few hours would lock the channel's tokens. */
const SHORTEST_DEFAULT_TRUST_NS = 86_400n * NS_PER_SECOND;

/** A client as its host chain stores it. */
export interface ClientView {
  /** The substitute's ID, if the client was recovered on Potoroo. */
  readonly id: string;
  readonly state: ClientState;
  readonly latest: StoredState;
  /** The time of the host's latest block. */
  readonly hostTimeNs: bigint;
}

export function clientStatus({ state, latest, hostTimeNs }: ClientView): 'active' | 'expired' | 'frozen' {
  if (!isZeroHeight(state.frozenHeight)) return 'frozen';
  return isExpired(state, latest.state, hostTimeNs) ? 'expired' : 'active';
}

export function expiryNs({ state, latest }: ClientView): bigint {
  return toNs(latest.state.timestamp) + toNs(state.trustingPeriod);
}

/** An idle client is updated after a third of its trusting period, which leaves two thirds to repair an outage. */
export function needsRefresh(timeNs: bigint, trustingNs: bigint, nowNs: bigint): boolean {
  return 3n * (nowNs - timeNs) >= trustingNs;
}

/** True if the client's height is in the older half of a pruning node's history, or before it. */
export function isAboutToBePruned({ latest }: ClientView, newest: Header, earliestHeight = 0n): boolean {
  return earliestHeight > 1n && 2n * latest.height < earliestHeight + newest.height;
}

/** An update needs the validators that the client trusts. While they are the current ones, any node has them. */
export function trustsValidatorsOf({ latest }: ClientView, header: Header): boolean {
  return equalBytes(latest.state.nextValidatorsHash, header.nextValidatorsHash);
}

/** True if a stored state cannot be of the chain that has this header: it differs, or its time is out of order. */
export function contradicts({ height, state }: StoredState, header: Header): boolean {
  if (height > header.height) return toNs(state.timestamp) <= toNs(header.time);
  if (height < header.height) return toNs(state.timestamp) >= toNs(header.time);
  return !isSameState(state, consensusStateOf(header));
}

function isSameState(a: ConsensusState, b: ConsensusState): boolean {
  const isSameRoot = a.root !== undefined && b.root !== undefined && equalBytes(a.root.hash, b.root.hash);
  return (
    isSameRoot && toNs(a.timestamp) === toNs(b.timestamp) && equalBytes(a.nextValidatorsHash, b.nextValidatorsHash)
  );
}

export interface TrustPeriods {
  readonly trustingNs: bigint;
  readonly unbondingNs: bigint;
  readonly clockDriftNs?: bigint | undefined;
}

/** What a new client takes from the user, or from the client that it replaces. */
export interface GivenPeriods {
  /** Replaces the chain's own in the client. ibc-go accepts a substitute only with the old one. */
  readonly unbondingNs?: bigint | undefined;
  /** Kept, unless the chain's unbonding period has become too short for it. */
  readonly oldTrustingNs?: bigint | undefined;
  /** How far a header's time may be ahead of the host's block. */
  readonly clockDriftNs?: bigint | undefined;
}

/**
 * The trusting period must be shorter than both the chain's unbonding period and the client's.
 * @param wantedNs the user's choice. The default is half of that limit.
 * @throws IBC_TRUSTING_PERIOD
 */
export function choosePeriods(
  chain: string,
  ownNs: bigint,
  wantedNs: bigint | undefined,
  { unbondingNs = ownNs, oldTrustingNs, clockDriftNs }: GivenPeriods = {},
): TrustPeriods {
  const limitNs = min(ownNs, unbondingNs);
  const isOldSafe = oldTrustingNs !== undefined && (limitNs === unbondingNs || 2n * oldTrustingNs <= limitNs);
  const chosenNs = wantedNs ?? (isOldSafe ? oldTrustingNs : undefined);
  const trustingNs = chosenNs ?? limitNs / 2n;
  const refuse = (advice: string): CodedError =>
    new CodedError('IBC_TRUSTING_PERIOD', `Validators of ${chain} unstake in ${limitNs / NS_PER_SECOND} s. ${advice}`);
  if (trustingNs >= limitNs) throw refuse('Choose a shorter --trusting-period.');
  if (chosenNs === undefined && trustingNs < SHORTEST_DEFAULT_TRUST_NS) {
    throw refuse('A client would expire after less than a day. Raise the unstaking time, or pass --trusting-period.');
  }
  // A header from the future is trusted for that much longer.
  if (trustingNs + (clockDriftNs ?? 0n) >= limitNs) {
    throw refuse('The trusting period and --max-clock-drift together must be shorter.');
  }
  return { trustingNs, unbondingNs, clockDriftNs };
}

/** @param like the client whose other parameters are copied */
export function createClientMessage(
  header: Header,
  specs: ProofSpecs,
  periods: TrustPeriods,
  like?: ClientState,
): IbcMessage {
  const clientState = pack(ClientStateSchema, {
    chainId: header.chainId,
    trustLevel: like?.trustLevel ?? TRUST_LEVEL,
    trustingPeriod: fromNs(periods.trustingNs),
    unbondingPeriod: fromNs(periods.unbondingNs),
    maxClockDrift: like?.maxClockDrift ?? fromNs(periods.clockDriftNs ?? DEFAULT_CLOCK_DRIFT_NS),
    frozenHeight: {},
    latestHeight: heightOf(header.chainId, header.height),
    proofSpecs: like?.proofSpecs ?? [...specs],
    upgradePath: like?.upgradePath ?? [],
  });
  const consensusState = pack(ConsensusStateSchema, consensusStateOf(header));
  return create(MsgCreateClientSchema, { clientState, consensusState });
}
