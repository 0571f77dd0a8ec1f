import * as z from 'zod';
import { normalizeHex } from './hex.ts';
import { SERVICE_ID } from './text.ts';

/** Exactly `bytes` bytes in lower-case hex, as Potoroo writes them. */
export function hexSchema(bytes: number, message = `must be ${2 * bytes} lowercase hex digits`): z.ZodString {
  return z.string().regex(hexPattern(bytes), message);
}

/** Like `hexSchema`, for text that a user wrote: upper case and a `0x` prefix are normalized. */
export function userHexSchema(bytes: number, message = `must be ${2 * bytes} hex digits`): z.ZodString {
  return z.string(message).overwrite(normalizeHex).regex(hexPattern(bytes), message);
}

export const serviceIdSchema = z.string().regex(SERVICE_ID, 'must be a service ID: four letters or digits');

function hexPattern(bytes: number): RegExp {
  return new RegExp(`^[0-9a-f]{${2 * bytes}}$`);
}
