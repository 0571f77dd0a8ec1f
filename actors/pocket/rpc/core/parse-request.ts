import * as z from 'zod';
import { CodedError } from '../../../../runtime/errors.ts';
import { convertIfBech32 } from '../../chain/encoding/address-text.ts';
import { normalizeHex } from '../../chain/encoding/hex.ts';

const NOT_AN_ADDRESS = 'must be hex, 40 digits, or a Bech32 address';

/** An address in hex or Bech32. The parsed value is lower-case hex without 0x. Only `parseRequest` reads Bech32. */
export const addressField = (what: string) =>
  z
    .string()
    .regex(/^(?:0[xX])?[0-9a-fA-F]{40}$/, NOT_AN_ADDRESS)
    .overwrite(normalizeHex)
    .meta({
      description: `${what} Hex or Bech32.`,
      pattern: '^(?:(?:0[xX])?[0-9a-fA-F]{40}|[a-z]{2,16}1[0-9a-z]{38}|[A-Z]{2,16}1[0-9A-Z]{38})$',
    });

/**
 * Validates a body or a query string. Schemas are the same on every network, so Bech32 is converted here, in `value` itself.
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
