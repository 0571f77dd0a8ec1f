import { fromBech32 } from '#chain/encoding/address-text.ts';

/** Readers for the usual JSON of the most frequent requests. Each gives what its route's schema would, or null. */

const ADDRESS = plainJson('address', '([0-9a-f]{40})|([a-z]{2,16}1[0-9a-z]{38})', 'height');
const HASH = /^\{"hash": ?"([0-9a-f]{64})"\}\n?$/;
const TRANSACTION = plainJson('raw_hex_bytes', '([0-9a-fA-F]+)', 'wait_ms');

/** An object with a string and an optional positive safe integer. Python's encoder adds the spaces, and Go's the newline. */
function plainJson(textKey: string, text: string, integerKey: string): RegExp {
  return new RegExp(`^\\{"${textKey}": ?"(?:${text})"(?:, ?"${integerKey}": ?([1-9]\\d{0,14}))?\\}\\n?$`);
}

export function parsePlainAddress(json: string, prefix: string): { address: string; height: bigint } | null {
  const match = ADDRESS.exec(json);
  const address = match && (match[1] ?? fromBech32(match[2]!, prefix));
  return match && address ? { address, height: match[3] ? BigInt(match[3]) : 0n } : null;
}

export function parsePlainHash(json: string): { hash: string } | null {
  const match = HASH.exec(json);
  return match && { hash: match[1]! };
}

export function parsePlainTransaction(json: string): { raw_hex_bytes: string; wait_ms: number | undefined } | null {
  const match = TRANSACTION.exec(json);
  if (match === null || match[1]!.length % 2 !== 0) return null;
  return { raw_hex_bytes: match[1]!, wait_ms: match[2] ? Number(match[2]) : undefined };
}
