import type * as z from 'zod';
import { NOT_AN_ADDRESS } from '#api/routes/fields.ts';
import { convertIfBech32 } from '#chain/encoding/address-text.ts';
import { CodedError } from '#runtime/errors.ts';

/**
 * Validates a body or a query string. Schemas are the same on every network, so Bech32 is converted here, in `value`
 * itself.
 * @param prefix the network's address prefix
 * @throws ADDRESS_INVALID, HEX_INVALID, INVALID_REQUEST
 */
export function parseRequest<T>(schema: z.ZodType<T>, value: unknown, prefix: string): T {
  let parsed = schema.safeParse(value);
  const addresses = parsed.error?.issues.filter(({ message }) => message === NOT_AN_ADDRESS) ?? [];
  for (const { path } of addresses) convertAt(value, path, prefix);
  if (addresses.length > 0) parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const { path, message } = parsed.error.issues[0]!;
  const field = path.length > 0 ? `${path.join('.')}: ` : '';
  throw new CodedError(message.startsWith('must be hex') ? 'HEX_INVALID' : 'INVALID_REQUEST', field + message);
}

function convertAt(value: unknown, path: readonly PropertyKey[], prefix: string): void {
  type Fields = Record<PropertyKey, unknown>;
  const parent = path.slice(0, -1).reduce((inner, key) => inner[key] as Fields, value as Fields);
  const key = path.at(-1)!;
  try {
    parent[key] = convertIfBech32(parent[key] as string, prefix);
  } catch (error) {
    throw new CodedError('ADDRESS_INVALID', `${path.join('.')}: ${(error as Error).message}`);
  }
}
