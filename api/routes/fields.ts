import * as z from 'zod';
import { normalizeHex } from '#chain/encoding/hex.ts';

/** The fields that several routes share. Requests are strict. Responses accept what a later node may add. */

/** Items on a page, as in V1. */
export const MAX_PER_PAGE = 1_000;
export const NOT_AN_ADDRESS = 'must be hex, 40 digits, or a Bech32 address';

/** An address in hex or Bech32. The server converts Bech32, and parses to lower-case hex without 0x. */
export const addressField = (what: string) =>
  z
    .string()
    .regex(/^(?:0[xX])?[0-9a-fA-F]{40}$/, NOT_AN_ADDRESS)
    .overwrite(normalizeHex)
    .meta({
      description: `${what} Hex or Bech32.`,
      pattern: '^(?:(?:0[xX])?[0-9a-fA-F]{40}|[a-z]{2,16}1[0-9a-z]{38}|[A-Z]{2,16}1[0-9A-Z]{38})$',
    });

/** Accepts any letter case and an optional 0x. The parsed value is lower case without the prefix. */
export const hashField = (what: string) =>
  z
    .string()
    .regex(/^(?:0[xX])?[0-9a-fA-F]{64}$/, 'must be hex, 64 digits')
    .overwrite(normalizeHex)
    .describe(what);

const NOT_ZERO =
  'must be 1 or more, or left out for the latest block. Programs and libraries of Potoroo 2.0.0 or earlier send 0: upgrade them';

/** A height in a body. 0 is refused: some callers mean the genesis by it, and others the latest block. */
export const blockHeight = (what: string) =>
  z.int().min(1, NOT_ZERO).transform(BigInt).meta({ type: 'integer', format: 'int64', minimum: 1, description: what });

/** The handler receives 0 if the request names no height. */
export const optionalHeight = (what: string) =>
  z
    .int()
    .min(1, NOT_ZERO)
    .optional()
    .transform((height) => BigInt(height ?? 0))
    .meta({ type: 'integer', format: 'int64', minimum: 1, description: what });

export const heightField = optionalHeight('Block height. Default: the latest.');

/** A height in a query string. */
export const queryHeight = (what: string) =>
  z.coerce
    .string<number | bigint>()
    .regex(/^(?:0|[1-9]\d{0,14})$/, 'must be a height')
    .transform(BigInt)
    .meta({ type: 'integer', format: 'int64', minimum: 0, description: what });

export const serviceField = z
  .string()
  .regex(/^[0-9A-Za-z]{4}$/, 'must be four letters or digits')
  .describe('Id of the relay chain.');

/** The length is checked first, because an item schema would collect an issue for each item of a huge list. */
export const listField = (item: z.ZodString, most: number, noun: string, description: string) =>
  z
    .custom<string[]>((value) => Array.isArray(value) && value.length >= 1 && value.length <= most, {
      error: `must be an array of 1 to ${most} ${noun}`,
    })
    .pipe(z.array(item))
    .meta({ type: 'array', items: { type: 'string' }, minItems: 1, maxItems: most, description });

export const pageFields = {
  page: z.int().min(1).default(1).describe('Page number, starting at 1.'),
  per_page: z.int().min(1).max(MAX_PER_PAGE).default(30).describe('Items per page.'),
};
/** A cursor names the gap after an item, so the same one leads forwards and backwards. */
export const cursorFields = {
  cursor: z
    .string()
    .regex(/^[0-9A-Za-z.]{1,200}$/, 'must be the next_cursor of an earlier response')
    .optional()
    .describe('The `next_cursor` of another page. Unlike with `page`, new items shift nothing. Extension of V1.'),
  reverse: z
    .boolean()
    .optional()
    .describe('Lists the items before the cursor, the nearest first. Without a cursor, it begins with the last item.'),
};
export const sortField = z.enum(['asc', 'desc']).default('desc').describe('Sort order.').meta({ title: 'SortOrder' });

/** The effects of a batch take up to a few hundred rows, so a page with them is shorter. */
const MAX_WITH_EFFECTS = 100;
/** Generated clients share the named requests between routes, so lists of other things accept it too. */
export const effectsField = {
  with_effects: z
    .boolean()
    .optional()
    .describe(
      'Adds `effects` to each transaction, if the route returns any: the amounts that really moved. Extension of V1.',
    ),
};
/** The rule for a list's request that has `effectsField`. */
const shortWithEffects = z.refine<{ per_page: number; with_effects?: boolean | undefined }>(
  ({ per_page, with_effects }) => !with_effects || per_page <= MAX_WITH_EFFECTS,
  { error: `must be at most ${MAX_WITH_EFFECTS} if with_effects is set`, path: ['per_page'] },
);

export const heightRequest = z.strictObject({ height: heightField }).meta({ title: 'HeightRequest' });
export const addressHeightRequest = z
  .strictObject({
    address: addressField('Address of the account.'),
    height: heightField,
  })
  .meta({ title: 'AddressHeightRequest' });
export const listRequest = heightRequest.extend({ ...pageFields, ...cursorFields }).meta({ title: 'ListRequest' });
export const sortedListRequest = listRequest
  .extend({ sort: sortField, ...effectsField })
  .check(shortWithEffects)
  .meta({ title: 'SortedListRequest' });

/** Clients treat a cursor as opaque. It depends only on the chain, so it is valid on every node. */
const cursorField = z
  .string()
  .regex(/^\d{1,15}-\d{1,8}$/, 'must be the next_cursor of an earlier response')
  .describe('The `next_cursor` of the previous page. Unlike `page`, it reaches the whole history.');

export const latestRequest = z
  .strictObject({
    ...pageFields,
    sort: z
      .literal('desc', 'must be desc: only newest first is supported')
      .default('desc')
      .describe('Always newest first.'),
    cursor: cursorField.optional(),
    reverse: cursorFields.reverse,
    ...effectsField,
  })
  .check(shortWithEffects)
  .refine(({ page, cursor }) => page === 1 || cursor === undefined, {
    error: 'set either page or cursor, not both',
    path: ['cursor'],
  });
export const historyRequest = latestRequest
  .safeExtend({ address: addressField('Address of the account.') })
  .meta({ title: 'HistoryRequest' });

/** Describing a schema copies it and keeps the original, at 1 kB each. So hundreds of fields share these originals. */
const anyInteger = z.custom<number>(Number.isInteger);
const anyString = z.string();

/** A JSON integer of any size. `JSON.parse` rounds one above 2^53. */
export const integer = (what: string) => anyInteger.meta({ type: 'integer', format: 'int64', description: what });

export const hex = (what: string) => anyString.describe(`${what} Hex.`);
export const amount = z.string().describe('uPOKT, base 10.');
export const coin = z
  .object({ amount, denom: z.literal('upokt').meta({ title: 'NativeDenom' }) })
  .meta({ title: 'Coin' });
export const paged = {
  page: z.int().describe('The requested page.'),
  total_pages: z.int().describe('Number of pages.'),
};

export const nextCursor = z
  .string()
  .optional()
  .describe('Send it as `cursor` to get the next page. Absent on the last page.');

/** The fields of a list that has both page numbers and cursors. */
export const continued = { next_cursor: nextCursor, ...paged };

/** Present only on a node that lacks the first blocks. */
export const prunedBelow = integer(
  'This node lacks the blocks below this height, so the list is incomplete.',
).optional();

/** One of `values`, or a value that a later node adds. */
export function openEnum<const Value extends string>(values: readonly Value[]): z.ZodType<Value | (string & {})> {
  return z.string().meta({ enum: [...values] });
}

/** A copy of a strict schema from chain/ that ignores unknown fields at any depth. */
export function lenient<T extends z.ZodType>(schema: T): T {
  const copy = (changes: object): T => schema.clone({ ...schema.def, ...changes }).meta({ ...schema.meta() });
  if (schema instanceof z.ZodArray) return copy({ element: lenient(schema.element as z.ZodType) });
  if (schema instanceof z.ZodOptional) return copy({ innerType: lenient(schema.unwrap() as z.ZodType) });
  if (!(schema instanceof z.ZodObject)) return schema;
  const shape = Object.fromEntries(Object.entries(schema.shape).map(([key, field]) => [key, lenient(field)]));
  return copy({ shape, catchall: undefined });
}

/** What a node searched without finding a transaction. */
export const searchedHeights = z
  .object({
    from: integer('The first block that was searched. Above 1 if the node lacks the earlier ones.'),
    to: integer('The last block that was searched: the latest of the node. Below `from` if it has none.'),
  })
  .describe('The transaction is in no block of this range. The range and the search come from one database snapshot.')
  .meta({ title: 'SearchedHeights' });
export type SearchedHeights = z.infer<typeof searchedHeights>;

export const errorResponse = z
  .object({
    code: z.string().describe('Stable code, see errors.md.'),
    message: z.string().describe('The problem and how to fix it.'),
  })
  .describe('Error.')
  .meta({ title: 'ApiError' });

export const stateSize = z
  .object({
    bytes: z.int().describe('The counter state_bytes.'),
    max_bytes: z.int().describe('The parameter max_state_bytes.'),
    byte_price: z.string().describe('uPOKT that a message in the next block pays for each byte that it adds.'),
  })
  .optional()
  .describe('The size of the state. Absent before protocol version 4.')
  .meta({ title: 'StateSize' });
export type StateSize = NonNullable<z.infer<typeof stateSize>>;
