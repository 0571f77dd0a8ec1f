import { timingOf } from '#api/client/lifetime.ts';
import type { Event } from '#api/client/subscriber.ts';
import type { getEpoch, StakedActor } from '#api/routes/actors.ts';
import type { Block } from '#api/routes/blocks.ts';
import type { StateSize } from '#api/routes/fields.ts';
import type { Governance } from '#api/routes/governance/governance.ts';
import type { getGroup, Proposal } from '#api/routes/governance/groups.ts';
import type { getReferendum, Referendum } from '#api/routes/governance/referenda.ts';
import type { getSupply } from '#api/routes/holders/accounts.ts';
import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import type { Delegation } from '#api/routes/holders/delegations.ts';
import type { getRetention, Health } from '#api/routes/node.ts';
import type { Claim, Session } from '#api/routes/relays/relays.ts';
import type { getService } from '#api/routes/relays/services.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import type { Cost } from '#api/routes/transactions/cost.ts';
import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { decodeMessage } from '#chain/transactions/message-codecs.ts';
import { CodedError } from '#runtime/errors.ts';
import type * as types from './types.ts';

/** Converts the responses of the route table to the types in types.ts. */

type CamelCase<Key> = Key extends `${infer Head}_${infer Tail}` ? `${Head}${Capitalize<CamelCase<Tail>>}` : Key;
type CamelKeys<T> = { [Key in keyof T as CamelCase<Key>]: Exclude<T[Key], undefined> };

/** These fields, with names in camel case. One that is undefined is left out. */
function pick<T extends object, Key extends keyof T & string>(json: T, ...keys: Key[]): CamelKeys<Pick<T, Key>> {
  const rename = (key: string): string => key.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  const present = keys.filter((key) => json[key] !== undefined);
  return Object.fromEntries(present.map((key) => [rename(key), json[key]])) as CamelKeys<Pick<T, Key>>;
}

/** Like `pick`, for amounts and heights. */
function bigints<Key extends string>(json: Record<NoInfer<Key>, string | number>, ...keys: Key[]) {
  const converted = Object.fromEntries(keys.map((key) => [key, toBigInt(json[key])]));
  return pick(converted as Record<Key, bigint>, ...keys);
}

/** Like `bigints`, for fields that may be absent. */
function optionalBigints<Key extends string>(
  json: { [K in NoInfer<Key>]?: string | number | undefined },
  ...keys: Key[]
) {
  const converted = keys.map((key) => [key, json[key] === undefined ? undefined : toBigInt(json[key])]);
  return pick(Object.fromEntries(converted) as Partial<Record<Key, bigint>>, ...keys);
}

/** The amount of an IBC transfer can have 256 bits. @throws NODE_ANSWER */
export function toBigInt(value: string | number): bigint {
  if (typeof value === 'number' ? Number.isInteger(value) : /^\d{1,78}$/.test(value)) return BigInt(value);
  throw new CodedError('NODE_ANSWER', 'The node returned an amount that is not a whole number.');
}

/** The API has null or -1 for no height. */
function toHeight(height: number | null): bigint | null {
  return height === null || height < 0 ? null : BigInt(height);
}

function withStateSize({ state_size: size }: { state_size?: StateSize | undefined }) {
  return size && { stateSize: { ...pick(size, 'bytes', 'max_bytes'), ...bigints(size, 'byte_price') } };
}

export function toHealth(json: Health): types.Health {
  return { ...pick(json, 'ready', 'reasons'), ...bigints(json, 'height'), ...withStateSize(json), ...timingOf(json) };
}

export function toRetention(json: ResponseOf<typeof getRetention>): types.Retention {
  return { pruned: json.pruned, ...bigints(json, 'state_from', 'blocks_from', 'latest') };
}

export function toBalanceChange(json: { height: number; amount: string }): types.BalanceChange {
  return bigints(json, 'height', 'amount');
}

export function toBalanceEntry(json: BalanceEntry): types.BalanceEntry {
  return {
    ...pick(json, 'cursor', 'timestamp_ms', 'address', 'reason', 'counterparty', 'foreign_address', 'detail'),
    ...pick(json, 'memo', 'hash', 'index', 'message_type'),
    ...bigints(json, 'height', 'burned'),
    amount: json.amount.startsWith('-') ? -toBigInt(json.amount.slice(1)) : toBigInt(json.amount),
  };
}

export function toTokenBalance(json: { denom: string; path: string; amount: string }): types.TokenBalance {
  return { ...pick(json, 'denom', 'path'), ...bigints(json, 'amount') };
}

export function toSupply({ pools, accounts }: ResponseOf<typeof getSupply>): types.Supply {
  return {
    pools: pools.map((pool) => ({ ...pick(pool, 'name', 'address'), ...bigints(pool, 'amount') })),
    accounts: toBigInt(accounts.amount),
  };
}

export function toBlock({ block: { block_header: header, transactions } }: Block): types.Block {
  const fields = pick(header, 'network_id', 'block_hash', 'parent_hash', 'state_hash', 'proposer_addr', 'timestamp');
  return { ...bigints(header, 'height'), ...fields, transactions };
}

type Voucher = { denom: string; amount: string };

function toVoucher({ denom, amount }: Voucher) {
  return { denom, amount: toBigInt(amount) };
}

function toPaid({ payments = [], payees = [] }: Pick<CommittedTx, 'payments' | 'payees'>): types.Paid {
  return { payments: payments.map((one) => ({ ...one, ...bigints(one, 'amount') })), payees };
}

/** @throws NODE_ANSWER if a successful transfer has no payment, because the caller would miss a deposit */
function toCommittedPaid(json: Pick<CommittedTx, 'payments' | 'payees'>, type: string, code: number): types.Paid {
  if (type !== 'utility.MessageSend' || code !== 0 || json.payments?.length) return toPaid(json);
  throw new CodedError('NODE_ANSWER', 'The node does not list payments. Use a node of Potoroo 1.0.0 or later.');
}

export function toTransaction(json: CommittedTx): types.CommittedTransaction {
  const { fee, max_fee, message, signs_text } = json.tx.txMsg;
  const { amount, voucher } = message as { amount?: string; voucher?: Voucher };
  return {
    hash: json.tx.hash,
    ...bigints(json, 'height'),
    ...pick(json, 'index', 'timestamp_ms', 'result_code', 'error', 'signer_addr', 'recipient_addr', 'message_type'),
    created: json.created ?? [],
    ...toCommittedPaid(json, json.message_type, json.result_code),
    fee: toBigInt(fee.amount),
    ...(json.cost && { cost: toCost(json.cost) }),
    message: {
      ...pick(message as Record<string, unknown>, ...Object.keys(message)),
      ...(amount !== undefined && { amount: toBigInt(amount) }),
      ...(voucher && { voucher: toVoucher(voucher) }),
    },
    ...pick(json.tx.txMsg, 'nonce', 'memo'),
    ...(max_fee && { maxFee: toBigInt(max_fee.amount) }),
    ...(signs_text && { signsText: true }),
  };
}

function toCost(json: Cost): types.TransactionCost {
  return bigints(json, 'total', 'fee', 'state_growth', 'service_fee');
}

export function toDryRun(json: DryRunResult): types.DryRun {
  return {
    ...pick(json, 'accepted', 'result_code', 'error', 'created'),
    ...bigints(json, 'height', 'balance_before', 'balance_after'),
    cost: toCost(json.cost),
    ...(json.execution && { execution: pick(json.execution, 'result_code', 'error') }),
    ...toPaid(json),
  };
}

export function toActor(json: StakedActor): types.Actor {
  return {
    ...pick(
      json,
      'address',
      'public_key',
      'chains',
      'service_url',
      'output_addr',
      'missed_blocks',
      'missed_blocks_limit',
    ),
    ...bigints(json, 'staked_amount', 'punished_height'),
    ...optionalBigints(json, 'total_stake', 'voting_power', 'leader_weight', 'next_leader_weight'),
    ...optionalBigints(json, 'leads_from', 'slashed_until'),
    ...pick(json, 'name', 'website', 'commission', 'pending_commission', 'delegators'),
    ...optionalBigints(json, 'pending_commission_height', 'delegated_tokens', 'delegated_shares'),
    actorType: json.actor_type as types.ActorType,
    pausedHeight: toHeight(json.paused_height),
    unstakingHeight: toHeight(json.unstaking_height),
    gateways: json.gateways ?? [],
    geoZone: json.geo_zone ?? '',
    revenueShares: json.revenue_shares?.map((share) => pick(share, 'address', 'basis_points')) ?? [],
  };
}

export function toEpoch(json: ResponseOf<typeof getEpoch>): types.Epoch {
  const toWeights = (list: typeof json.leaders): types.ValidatorWeight[] =>
    list.map(({ address, weight }) => ({ address, weight: toBigInt(weight) }));
  return {
    ...bigints(json, 'height', 'number', 'last_height'),
    seed: json.seed,
    leaders: toWeights(json.leaders),
    nextLeaders: toWeights(json.next_leaders),
    delegated: toWeights(json.delegated),
  };
}

export function toDelegation(json: Delegation): types.Delegation {
  return {
    ...pick(json, 'delegator', 'validator', 'validator_name'),
    validatorStatus: json.validator_status as types.Delegation['validatorStatus'],
    ...bigints(json, 'shares', 'value', 'withdrawable'),
    entries: json.entries.map((one) => ({
      ...bigints(one, 'amount', 'at_risk', 'release_height'),
      slashed: one.slashed,
    })),
    votes: json.votes.map(({ id, option }) => ({ id: BigInt(id), option: option as types.VoteOption })),
  };
}

type EncodedMessages = { messages: readonly { message_type: string; message_bytes: string }[] };

/** @throws TX_* if a message cannot be decoded */
export function toReferendumTerms(
  json: Omit<Referendum, 'status' | 'tally' | 'messages'> & EncodedMessages,
): types.ReferendumTerms {
  return {
    ...bigints(json, 'id', 'deposit', 'submit_height', 'validator_end_height', 'end_height'),
    ...bigints(json, 'executable_height', 'last_height'),
    ...pick(json, 'title', 'submitter', 'quorum', 'threshold'),
    messages: json.messages.map((one) => decodeMessage(one.message_type, fromHex(one.message_bytes))),
  };
}

export function toReferendum(json: ResponseOf<typeof getReferendum>): types.Referendum {
  return {
    ...toReferendumTerms(json),
    ...(pick(json, 'status', 'validator_votes') as Pick<types.Referendum, 'status' | 'validatorVotes'>),
    tally: { ...bigints(json.tally, 'yes', 'no', 'abstain', 'total'), ...pick(json.tally, 'has_quorum', 'passes') },
  };
}

function toPrices(json: Pick<Session['service'], 'compute_units' | 'methods'>): types.ServicePrices {
  const methods = json.methods.map(({ name, units }) => ({ name, units: toBigInt(units) }));
  return { ...bigints(json, 'compute_units'), methods };
}

export function toService(json: ResponseOf<typeof getService>): types.Service {
  return { ...pick(json, 'id', 'name', 'owner'), ...toPrices(json) };
}

export function toGroup(json: ResponseOf<typeof getGroup>): types.Group {
  const blocks = bigints(json, 'delay_blocks', 'voting_blocks', 'last_proposal');
  return { ...pick(json, 'address', 'members', 'threshold'), ...blocks };
}

/** @throws TX_* if the message cannot be decoded */
export function toProposal(json: Omit<Proposal, 'message'>): types.Proposal {
  return {
    ...pick(json, 'group', 'proposer', 'approvals'),
    ...bigints(json, 'id', 'last_height'),
    executableHeight: toHeight(json.executable_height),
    message: decodeMessage(json.message_type, fromHex(json.message_bytes)),
  };
}

export function toSession(json: Session): types.Session {
  return {
    sessionId: json.session_id,
    ...bigints(json, 'session_height', 'num_session_blocks'),
    application: toActor(json.application),
    servicers: json.servicers.map(toActor),
    fishermen: json.fishermen.map(toActor),
    service: toPrices(json.service),
  };
}

export function toClaim(json: Claim): types.Claim {
  const fields = pick(json, 'servicer', 'application', 'service', 'root', 'proved');
  return { ...fields, ...bigints(json, 'session_height', 'amount', 'settle_height') };
}

export function toGovernance(json: Governance): types.Governance {
  const { upgrade, features, parameters } = json;
  return {
    ...bigints(json, 'height'),
    protocolVersion: json.protocol_version,
    upgrade: upgrade && { version: upgrade.version, ...bigints(upgrade, 'height') },
    features: features.map((one) => ({ ...pick(one, 'name', 'enabled'), switchHeight: toHeight(one.switch_height) })),
    ...withStateSize(json),
    parameters: parameters.map((one) => ({ ...pick(one, 'name', 'value', 'owner'), ...bigints(one, 'height') })),
  };
}

export function toEvent(json: Extract<Event, { event: types.ChainEvent['event'] }>): types.ChainEvent {
  const height = BigInt(json.height);
  switch (json.event) {
    case 'block':
      return { height, ...pick(json, 'event', 'block_hash', 'state_hash', 'timestamp_ms', 'proposer', 'transactions') };
    case 'transaction':
      return {
        height,
        ...pick(json, 'event', 'index', 'timestamp_ms', 'hash', 'type', 'sender', 'recipient', 'memo', 'code', 'error'),
        amount: json.amount === null ? null : toBigInt(json.amount),
        voucher: json.voucher ? toVoucher(json.voucher) : null,
        ...toCommittedPaid(json, json.type, json.code),
      };
    case 'balance_change':
      return { event: json.event, ...toBalanceEntry(json) };
    case 'validators': {
      const stakes = (list: typeof json.joined) =>
        list.map((one) => ({
          address: one.address,
          ...bigints(one, 'staked_amount'),
          ...optionalBigints(one, 'total_stake'),
        }));
      return { height, ...pick(json, 'event', 'left'), joined: stakes(json.joined), changed: stakes(json.changed) };
    }
    case 'consensus':
      return { height, ...pick(json, 'event', 'round', 'step', 'leader') };
  }
}
