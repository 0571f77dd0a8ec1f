import * as z from 'zod';
import { EXTENSION_NAME, EXTENSION_NAME_RULE } from '#config/extensions.ts';
import { CodedError } from '#runtime/errors.ts';

const HANDLER_TIMEOUT_MS = 60_000;
const MAX_HANDLER_TIMEOUT_MS = 86_400_000;

/** `Client.subscribe` checks its content. */
const address = z.union([z.string(), z.instanceof(Uint8Array)]);
const height = z.union([z.int().min(0), z.bigint().min(0n).max(BigInt(Number.MAX_SAFE_INTEGER))], 'expected a height');

const filterSchema = z.strictObject({
  events: z.array(z.enum(['block', 'transaction', 'balance_change', 'validators'])).min(1),
  address: z.union([address, z.array(address)], 'expected an address or a list of them').optional(),
  sender: address.optional(),
  recipient: address.optional(),
  type: z.string().optional(),
  name: z.string().regex(EXTENSION_NAME, `expected ${EXTENSION_NAME_RULE}`).default('default'),
  from: height.optional(),
  handlerTimeoutMs: z.int().min(1).max(MAX_HANDLER_TIMEOUT_MS).default(HANDLER_TIMEOUT_MS),
});
export type CheckedFilter = z.infer<typeof filterSchema>;

/** Checks the first argument of `follow`. A misspelled key would match every event. @throws ARGUMENT_INVALID */
export function checkFilter(filter: unknown): CheckedFilter {
  const { data, error } = filterSchema.safeParse(filter);
  if (data) return data;
  const { path, message } = error.issues[0]!;
  const argument = ['filter', ...path].join('.');
  throw new CodedError('ARGUMENT_INVALID', `follow: ${argument}: ${message}`, { argument });
}
