import * as z from 'zod';
import { actorStats } from './diagnostics.ts';
import { addressField, hex, integer, queryHeight } from './fields.ts';
import { balanceEntry, changeCursorField } from './holders/balance-changes.ts';
import { fromCursor, splitPosition } from './holders/change-position.ts';
import { getConsensusState, getHealth } from './node.ts';
import { defineRoute } from './route.ts';
import { paymentFields } from './transactions/payments.ts';

/** The events that clients can subscribe to. */
export const EVENTS = ['block', 'transaction', 'balance_change', 'validators', 'consensus', 'actor', 'node'] as const;
export type EventName = (typeof EVENTS)[number];

/** Diagnostic events. They describe this node, not the chain, and are not public. */
export const DIAGNOSTIC_EVENTS: readonly EventName[] = ['actor', 'node'];

/** True for the events of a height. A node can send them again, unlike the others. */
export function isChainEvent(name: string): boolean {
  return name === 'block' || name === 'transaction' || name === 'balance_change' || name === 'validators';
}

/** The addresses of one subscription. They fit the request line that proxies accept. */
export const MAX_ADDRESSES = 64;

const block = z
  .object({
    event: z.literal('block'),
    height: integer('Height.'),
    block_hash: hex('Hash of the block.'),
    state_hash: hex('State hash after the block.'),
    timestamp_ms: integer('Time of the block, ms since the epoch.'),
    proposer: hex('Address.'),
    transactions: z.int().describe('Number of transactions.'),
    size_bytes: z.int(),
    round: z.int().describe('Round in which the block was decided.'),
    signers: z
      .int()
      .describe(
        'Number of votes in the first quorum that this node received. `/v1/query/blocks` has the final signers.',
      ),
  })
  .describe('A block was committed. The last event of its height.')
  .meta({ title: 'BlockEvent' });

const transaction = z
  .object({
    event: z.literal('transaction'),
    height: integer('Height.'),
    index: z.int().describe('Index in the block.'),
    timestamp_ms: integer('Time of its block, ms since the epoch.'),
    hash: hex('SHA3-256 of the transaction.'),
    type: z.string().describe('Full protobuf name.'),
    sender: hex('Signer.'),
    recipient: hex('As recipient_addr in /v1/query/tx. May be empty.'),
    amount: z.string().nullable().describe('uPOKT of a transfer or stake, base 10. Null for a voucher.'),
    voucher: z
      .object({ denom: z.string(), amount: z.string() })
      .meta({ title: 'Voucher' })
      .optional()
      .describe('The IBC voucher that a transfer moves.'),
    memo: z.string().optional().describe('The memo of the transaction, if it has one.'),
    code: z.int().describe('0 on success, otherwise the error code.'),
    error: z.string().describe('Error message. Empty on success.'),
    created: z.array(z.string()).optional().describe('The IDs that it created, as in /v1/query/tx.'),
    ...paymentFields,
  })
  .describe('A transaction was committed.')
  .meta({ title: 'TransactionEvent' });

const balanceChange = z
  .object({ event: z.literal('balance_change'), ...balanceEntry.omit({ balance: true }).shape })
  .describe('A block changed a balance. The fields are those of /v1/query/balance_changes.')
  .meta({ title: 'BalanceChangeEvent' });

const staked = z
  .object({
    address: hex('20 bytes.'),
    staked_amount: z.string().describe('Its own uPOKT, base 10.'),
    total_stake: z.string().optional().describe('With the delegated uPOKT that count. Absent if there are none.'),
  })
  .meta({ title: 'ValidatorSetMember' });
const validators = z
  .object({
    event: z.literal('validators'),
    height: integer('Height of the block that changed the set. The new set applies from the next height.'),
    joined: z.array(staked),
    left: z.array(hex('Address.')),
    changed: z.array(staked).describe('Validators whose own or total stake changed.'),
  })
  .describe('The validator set changed.')
  .meta({ title: 'ValidatorsEvent' });

const consensus = z
  .object({
    event: z.literal('consensus'),
    height: integer('Height being decided.'),
    round: z.int(),
    step: z.int().describe('1 NEWROUND, 2 PREPARE, 3 PRECOMMIT, 4 COMMIT, 5 DECIDE.'),
    leader: hex('Address.'),
  })
  .describe('Consensus entered a step. The current step is also sent on connection.')
  .meta({ title: 'ConsensusEvent' });

const actor = z
  .object({
    event: z.literal('actor'),
    name: z.string(),
    group: z.string(),
    phase: z.string().describe('starting, readying, running, waiting, resting, down or ended.'),
    reason: z.string().describe('Error code of its last crash, or empty.'),
    restarts: z.int(),
  })
  .describe('An actor changed phase or restarted. One event per actor is also sent on connection.')
  .meta({ title: 'ActorEvent' });

const node = z
  .object({
    event: z.literal('node'),
    time_ms: integer('Clock of the node, ms since the epoch.'),
    version: z.string(),
    health: getHealth.response,
    consensus: getConsensusState.response.nullable(),
    mempool: z.object({ transactions: z.int(), bytes: z.int() }).nullable(),
    transactions_per_s: z
      .number()
      .nullable()
      .describe(
        'Committed transactions per second over the last ten blocks; 0 if no block followed for as long as those took.',
      ),
    block_interval_ms: z.number().nullable().describe('Average of the last ten blocks.'),
    commit_ms: z
      .number()
      .nullable()
      .describe("Time from the latest block's timestamp until this node committed it. Null during sync."),
    memory_bytes: z.int().describe('Resident memory of the process.'),
    actors: z.array(actorStats),
  })
  .describe('Node status, sent every second. Unknown values are null.')
  .meta({ title: 'NodeEvent' });

const end = z
  .object({
    event: z.literal('end'),
    code: z.string(),
    message: z.string(),
    from: integer('Height to resume from.').nullable(),
  })
  .describe('The node closes the subscription.')
  .meta({ title: 'EndEvent' });

export const liveEvent = z
  .discriminatedUnion('event', [block, transaction, balanceChange, validators, consensus, actor, node, end])
  .meta({ title: 'Event' });
export type LiveEvent = z.infer<typeof liveEvent>;
export type BlockEvent = z.infer<typeof block>;
export type TransactionEvent = z.infer<typeof transaction>;
export type BalanceChangeEvent = z.infer<typeof balanceChange>;
export type ValidatorsEvent = z.infer<typeof validators>;
export type NodeEvent = z.infer<typeof node>;
export type ValidatorStake = z.infer<typeof staked>;

const events = z
  .string()
  .transform((text) => text.split(',') as EventName[])
  .refine((names) => names.every((name) => EVENTS.includes(name)), {
    error: `must be a comma-separated list of ${EVENTS.join(', ')}`,
  })
  .meta({ type: 'string', description: `Comma-separated list of ${EVENTS.join(', ')}.`, default: 'block' });

/** What a client subscribes to. */
const subscribeQuery = z
  .strictObject({
    events: events.optional(),
    from: queryHeight('First height to send events for. Defaults to the next height.').optional(),
    cursor: changeCursorField('Only balance changes after this cursor. It also sets the default of `from`.'),
    sender: addressField('Only transactions with this signer, or with a payment from this account.').optional(),
    recipient: addressField('Only transactions with this recipient or payee.').optional(),
    address: z
      .string()
      .regex(
        new RegExp(`^[0-9a-f]{40}(?:,[0-9a-f]{40}){0,${MAX_ADDRESSES - 1}}$`),
        `must be 1 to ${MAX_ADDRESSES} addresses in lower-case hex, with commas between them`,
      )
      .transform((text) => new Set(text.split(',')))
      .meta({
        type: 'string',
        description: `Only transactions and balance changes of these addresses: up to ${MAX_ADDRESSES}, in lower-case hex and separated by commas.`,
      })
      .optional(),
    type: z
      .string()
      .regex(/^(?:[a-z]+\.)?[A-Za-z]{1,64}$/, 'must be the name of a message, such as MessageSend')
      .optional()
      .describe('Only transactions of this message type.'),
  })
  .refine(({ events, ...filter }) => events === undefined || appliesTo(filter, events), {
    error:
      'must include transaction when sender, recipient, address or type is given. address also fits balance_change',
    path: ['events'],
  })
  .refine(({ events, cursor }) => cursor === undefined || events?.includes('balance_change'), {
    error: 'must include balance_change when cursor is given',
    path: ['events'],
  })
  .refine(({ events, from, cursor }) => from !== 0n || cursor !== undefined || !events?.includes('balance_change'), {
    error: 'must be at least 1 for balance_change: /v1/query/balance_changes lists the balances of the genesis',
    path: ['from'],
  })
  .transform((query) => ({
    ...query,
    events: query.events ?? [isFiltered(query) ? 'transaction' : 'block'],
    from: query.from ?? (query.cursor === undefined ? undefined : splitPosition(query.cursor + 1n).height),
  }));

/** An undefined field matches any value. */
export interface TransactionFilter {
  readonly sender?: string | undefined;
  readonly recipient?: string | undefined;
  /** One of these is the signer, the recipient, a payer or a payee. */
  readonly address?: ReadonlySet<string> | undefined;
  /** Full protobuf name, or its last part. */
  readonly type?: string | undefined;
}

/** Balance changes are filtered only by `address` and `cursor`. */
export interface EventFilter extends TransactionFilter {
  readonly cursor?: bigint | undefined;
}

function appliesTo(filter: TransactionFilter, events: readonly EventName[]): boolean {
  if (events.includes('transaction')) return true;
  return !isFiltered(events.includes('balance_change') ? { ...filter, address: undefined } : filter);
}

export function matchesChangeEvent(
  { address, cursor }: EventFilter,
  change: Pick<BalanceChangeEvent, 'address' | 'cursor'>,
): boolean {
  return (address?.has(change.address) ?? true) && (cursor === undefined || fromCursor(change.cursor) > cursor);
}

function isFiltered({ sender, recipient, address, type }: TransactionFilter): boolean {
  return (sender ?? recipient ?? address ?? type) !== undefined;
}

export function matchesFilter(
  { sender, recipient, address, type }: TransactionFilter,
  transaction: Pick<TransactionEvent, 'sender' | 'recipient' | 'type'> & {
    readonly payees?: readonly string[] | undefined;
    readonly payments?: readonly { readonly from: string }[] | undefined;
  },
): boolean {
  const isFrom = (matches: (party: string) => boolean) =>
    matches(transaction.sender) || transaction.payments?.some(({ from }) => matches(from));
  const isTo = (matches: (party: string) => boolean) =>
    matches(transaction.recipient) || transaction.payees?.some(matches);
  if (sender !== undefined && !isFrom((party) => party === sender)) return false;
  if (recipient !== undefined && !isTo((party) => party === recipient)) return false;
  if (address !== undefined && !isFrom((party) => address.has(party)) && !isTo((party) => address.has(party)))
    return false;
  return type === undefined || type === transaction.type || transaction.type.endsWith(`.${type}`);
}

export const subscribeEvents = defineRoute({
  operationId: 'subscribeEvents',
  method: 'GET',
  path: '/v1/subscribe',
  tag: 'node',
  summary: 'Subscribe to events over WebSocket or server-sent events. Extension of V1.',
  request: subscribeQuery,
  response: liveEvent.describe(
    'Server-sent events whose data is one of these objects. A WebSocket receives each object as one text message.',
  ),
  contentType: 'text/event-stream',
  errors: [400, 403, 404, 410, 503],
});
