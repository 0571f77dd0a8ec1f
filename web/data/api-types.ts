import type { GroupJson } from '../../actors/pocket/chain/state/groups/group-json.ts';
import type { ReportJson, ServiceJson } from '../../actors/pocket/chain/state/record-json.ts';
import type { BroadcastResponse, BroadcastsResponse } from '../../actors/pocket/rpc/core/broadcasts.ts';
import type { GovernanceResponse } from '../../actors/pocket/rpc/core/governance.ts';
import type { ProposalResponse } from '../../actors/pocket/rpc/core/group-responses.ts';
import type { SummaryResponse, TokenBalancesResponse } from '../../actors/pocket/rpc/core/ibc/state.ts';
import type * as live from '../../actors/pocket/rpc/core/live/events.ts';
import type { ActorStats } from '../../actors/pocket/rpc/core/node-responses.ts';
import type * as api from '../../actors/pocket/rpc/core/responses.ts';
import type { ReportCardResponse } from '../../actors/pocket/rpc/core/service-responses.ts';

export type { GatewayStatus, RelayStatus, ServicerStatus } from '../../actors/pocket/relay-status/core/schema.ts';

/** An API response as JSON.parse returns it, with integers as numbers. */
type Parsed<T> = T extends bigint ? never : T extends object ? { readonly [K in keyof T]: Parsed<T[K]> } : T;

export type Actor = Parsed<api.ActorResponse>;
export type Balance = Parsed<api.BalanceResponse>;
export type Block = Parsed<api.BlockResponse>;
export type BlockLine = Parsed<api.BlockLineResponse>;
export type Broadcast = Parsed<BroadcastResponse>;
export type BroadcastsAnswer = Parsed<BroadcastsResponse>;
export type PlannedTree = NonNullable<BroadcastsAnswer['tree']>;
export type Claim = Parsed<api.ClaimResponse>;
export type Governance = Parsed<GovernanceResponse>;
export type Group = Parsed<GroupJson>;
export type Proposal = Parsed<ProposalResponse>;
export type IbcSummary = Parsed<SummaryResponse>;
export type Report = Parsed<ReportJson>;
export type ReportCard = Parsed<ReportCardResponse>;
export type Service = Parsed<ServiceJson>;
export type Session = Parsed<api.SessionResponse>;
export type TokenBalances = Parsed<TokenBalancesResponse>;
export type Transaction = Parsed<api.TxResponse>;

export type LiveEvent = Parsed<live.LiveEvent>;
export type NodeEvent = Parsed<live.NodeEvent>;
export type ActorEvent = Extract<LiveEvent, { readonly event: 'actor' }>;
export type Figures = Parsed<ActorStats>;
