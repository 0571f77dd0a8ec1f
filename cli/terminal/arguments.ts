import { normalizeHex } from '#chain/encoding/hex.ts';
import { usageError } from './terminal.ts';

/** Parses one value of a repeatable option. */
export function collect(value: string, earlier: string[] = []): string[] {
  return [...earlier, value];
}

/** Parses a hash or a public key into 64 lower-case hex digits. @throws USAGE with this message */
export function parseHex32(text: string, message: string): string {
  const hex = normalizeHex(text);
  if (/^[0-9a-f]{64}$/.test(hex)) return hex;
  throw usageError(message);
}
