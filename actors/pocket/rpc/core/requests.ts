import * as z from 'zod';
import { normalizeHex } from '../../chain/encoding/hex.ts';
import { ACTOR_KINDS } from '../../chain/state/state-values.ts';
import { cursorField } from './cursor.ts';
import { addressField } from './parse-request.ts';

/** Transactions per batch. With the largest allowed body, that leaves about 4 KB for each. */
export const MAX_BATCH = 1_000;
/** Items on a page, as in V1. */
const MAX_PER_PAGE = 1_000;
/** Blocks per page. Each lists its signers: 40 KB for a thousand validators. */
const MAX_BLOCKS_PER_PAGE = 100;
/** Heights of one tx_hashes request. */
export const MAX_HASH_BLOCKS = 200;

/** Servicers in one request for claims. */
const MAX_SERVICERS = 1_000;

const HEX = /^(?:[0-9a-fA-F]{2})+$/;

/** Accepts any letter case and an optional 0x. The parsed value is lower case without the prefix. */
const hexField = (bytes: number, what: string) =>
  z
    .string()
    .regex(new RegExp(`^(?:0[xX])?[0-9a-fA-F]{${bytes * 2}}$`), `must be hex, ${bytes * 2} digits`)
    .overwrite(normalizeHex)
    .describe(what);

const height = z
  .int()
  .min(0)
  .default(0)
  .transform(BigInt)
  .describe('Block height. 0 means the latest committed height.')
  .meta({ type: 'integer', format: 'int64', minimum: 0, default: 0 });

const page = z.int().min(1).default(1).describe('Page number, starting at 1.');
const perPage = z.int().min(1).max(MAX_PER_PAGE).default(30).describe('Items per page.');
const sort = z.enum(['asc', 'desc']).default('desc').describe('Sort order.');

/** A whole number in a query string. */
export const queryHeight = (what: string) =>
  z
    .string()
    .regex(/^(?:0|[1-9]\d{0,14})$/, 'must be a height')
    .transform(BigInt)
    .meta({ type: 'integer', format: 'int64', minimum: 0, description: what });

/**
 * The list is validated manually, stopping at the first error. An item schema would collect one issue per item, and a
 * body of 8 MB can hold millions.
 */
const hexList = z
  .custom<string[]>((value) => Array.isArray(value) && value.length >= 1 && value.length <= MAX_BATCH, {
    error: `must be an array of 1 to ${MAX_BATCH} hex strings`,
    abort: true,
  })
  .superRefine((list, context) => {
    const bad = list.findIndex((item: unknown) => typeof item !== 'string' || !HEX.test(item));
    if (bad >= 0) context.addIssue({ code: 'custom', path: [bad], message: 'must be hex, two digits per byte' });
  })
  .meta({
    type: 'array',
    items: { type: 'string', pattern: HEX.source },
    minItems: 1,
    maxItems: MAX_BATCH,
    description: 'Canonical bytes of the transactions, hex, in admission order.',
  });

export const broadcastRequest = z.strictObject({
  address: addressField(
    'Address of the sender. Accepted for V1 compatibility and ignored: the signature identifies the sender.',
  ).optional(),
  raw_hex_bytes: z
    .string()
    .regex(HEX, 'must be hex, two digits per byte')
    .describe('Canonical bytes of the transaction, hex.'),
});
export const broadcastBatchRequest = z.strictObject({ raw_hex_bytes: hexList });
export const heightRequest = z.strictObject({ height });
export const validatorChangesRequest = z.strictObject({
  from: height.describe('The first height to search. 0 or omitted: from genesis.'),
});
export const blockRequest = z.strictObject({
  height,
  hash: hexField(32, 'Block hash. If given, `height` is ignored. Extension of V1.').optional(),
});
export const blocksRequest = z.strictObject({
  page,
  per_page: z.int().min(1).max(MAX_BLOCKS_PER_PAGE).default(30).describe('Items per page.'),
  sort,
});
export const addressRequest = z.strictObject({ address: addressField('Any address.') });
export const addressHeightRequest = z.strictObject({ address: addressField('Address of the account.'), height });
export const actorHeightRequest = z.strictObject({
  actor_type: z.enum(ACTOR_KINDS.map(({ name }) => name)).describe('Actor type.'),
  address: addressField('Address of the actor.'),
  height,
});
export const paramHeightRequest = z.strictObject({
  param_name: z
    .string()
    .regex(/^[a-z][a-z0-9_.]{0,127}$/, 'must be the name of a parameter: lower-case letters, digits, _ and .')
    .describe('Name of a governance parameter, or of protocol state such as protocol_version or feature.<name>.'),
  height,
});
export const heightPageRequest = z.strictObject({ height, page, per_page: perPage, sort });
const service = z
  .string()
  .regex(/^[0-9A-Za-z]{4}$/, 'must be four letters or digits')
  .describe('Id of the relay chain.');
export const sessionRequest = z.strictObject({
  app_address: addressField('Address of the application.'),
  chain: service,
  geozone: z
    .literal('', "must be empty: a session uses the geo zone of the application's stake")
    .default('')
    .describe("Must be empty: a session uses the geo zone of the application's stake."),
  session_height: height.describe('Any height within the session. 0 means the session of the next block.'),
});
const sessionHeight = z
  .int()
  .min(0)
  .transform(BigInt)
  .describe('First block of the session.')
  .meta({ type: 'integer', format: 'int64', minimum: 0 });
export const sessionHeightRequest = z.strictObject({ session_height: sessionHeight, height });
export const claimHeightRequest = z.strictObject({
  servicer: addressField('Servicer address.'),
  application: addressField('Application address.'),
  service,
  session_height: sessionHeight,
  height,
});
/** The length is checked first, for the same reason as in `hexList`. */
const servicerList = z
  .custom<string[]>((value) => Array.isArray(value) && value.length >= 1 && value.length <= MAX_SERVICERS, {
    error: `must be an array of 1 to ${MAX_SERVICERS} addresses`,
  })
  .pipe(z.array(addressField('Servicer address.')))
  .meta({
    type: 'array',
    items: { type: 'string' },
    minItems: 1,
    maxItems: MAX_SERVICERS,
    description: 'Only claims of these servicers. Use instead of `servicer`.',
  });
export const claimsRequest = z
  .strictObject({
    servicer: addressField('Only claims of this servicer.').optional(),
    servicers: servicerList.optional(),
    application: addressField('Only claims against this application.').optional(),
    height,
    page,
    per_page: perPage,
  })
  .refine(({ servicer, servicers }) => servicer === undefined || servicers === undefined, {
    error: 'set either servicer or servicers, not both',
    path: ['servicers'],
  });
export const serviceRequest = z.strictObject({ id: service, height });
export const servicesRequest = z.strictObject({ height, page, per_page: perPage });
export const reportHeightRequest = claimHeightRequest.extend({ fisherman: addressField('Fisherman address.') });
export const servicerHeightRequest = z.strictObject({ servicer: addressField('Servicer address.'), height });
export const reportCardsRequest = servicesRequest.extend({ servicer: addressField('Only this servicer.').optional() });
export const reportsRequest = reportCardsRequest.extend({ fisherman: addressField('Only this fisherman.').optional() });
export const groupsRequest = servicesRequest.extend({
  member: addressField('Only the groups of this member.').optional(),
});
export const proposalsRequest = servicesRequest.extend({ group: addressField('Group address.') });
export const proposalRequest = z.strictObject({
  group: addressField('Group address.'),
  id: z.int().min(1).describe('Proposal ID.'),
  height,
});
export const fishermanSessionsRequest = z.strictObject({
  address: addressField('Address of the fisherman.'),
  session_height: sessionRequest.shape.session_height,
  page,
  per_page: perPage,
});
export const pageRequest = z.strictObject({
  page,
  per_page: perPage,
  sort: z.literal('asc').default('asc').describe('The mempool is always listed in admission order.'),
});
/** Histories support only one sort order. */
const latestFirst = z
  .literal('desc', 'must be desc: only newest first is supported')
  .default('desc')
  .describe('Always newest first.');
export const latestRequest = z.strictObject({ page, per_page: perPage, sort: latestFirst });
export const historyRequest = latestRequest
  .extend({ address: addressField('Address of the account.'), cursor: cursorField.optional() })
  .refine(({ page, cursor }) => page === 1 || cursor === undefined, {
    error: 'set either page or cursor, not both',
    path: ['cursor'],
  });
export const hashRequest = z.strictObject({ hash: hexField(32, 'Hash of the transaction.') });
export const hashesQuery = z
  .strictObject({ from: queryHeight('First height.'), to: queryHeight('Last height.') })
  .refine((range) => range.from <= range.to && range.to - range.from < BigInt(MAX_HASH_BLOCKS), {
    error: `from must not exceed to, and at most ${MAX_HASH_BLOCKS} heights can be requested at once`,
    path: ['to'],
  });
