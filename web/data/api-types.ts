import type { TreeBroadcasts } from '../../actors/pocket/api/routes/diagnostics.ts';
import type { LiveEvent } from '../../actors/pocket/api/routes/events.ts';

export type { BalanceChange as Balance } from '../../actors/pocket/api/routes/accounts.ts';
export type { StakedActor as Actor } from '../../actors/pocket/api/routes/actors.ts';
export type { Block, BlockSummary } from '../../actors/pocket/api/routes/blocks.ts';
export type {
  ActorStats,
  TreeBroadcast as Broadcast,
  TreeBroadcasts as BroadcastsAnswer,
} from '../../actors/pocket/api/routes/diagnostics.ts';
export type { LiveEvent, NodeEvent } from '../../actors/pocket/api/routes/events.ts';
export type { Governance } from '../../actors/pocket/api/routes/governance.ts';
export type { Proposal } from '../../actors/pocket/api/routes/groups.ts';
export type { IbcSummary, TokenBalances } from '../../actors/pocket/api/routes/ibc.ts';
export type { GatewayStatus, RelayStatus, ServicerStatus } from '../../actors/pocket/api/routes/relay-status.ts';
export type { Claim, Session } from '../../actors/pocket/api/routes/relays.ts';
export type { ReportCard } from '../../actors/pocket/api/routes/services.ts';
export type { CommittedTx as Transaction } from '../../actors/pocket/api/routes/transactions.ts';
export type { GroupJson as Group } from '../../actors/pocket/chain/state/groups/group-json.ts';
export type { ReportJson as Report, ServiceJson as Service } from '../../actors/pocket/chain/state/record-json.ts';

export type PlannedTree = NonNullable<TreeBroadcasts['tree']>;
export type ActorEvent = Extract<LiveEvent, { readonly event: 'actor' }>;
