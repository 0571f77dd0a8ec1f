import * as z from 'zod';
import type { CallOptions, Connection } from '../../../actors/pocket/api/client/connection.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';

export interface SubmitResult {
  readonly code: number;
  readonly message: string;
  readonly hash?: string | undefined;
}

const resultSchema = z.object({ code: z.int(), message: z.string(), hash: z.string().optional() });

/** Submits a signed transaction. A node recognises the same bytes, so this is safe to repeat. @throws the errors of Connection */
export function submitOnce(node: Connection, bytes: Uint8Array, options: CallOptions): Promise<SubmitResult> {
  return node.requestJson('/v1/client/broadcast_tx_sync', { raw_hex_bytes: toHex(bytes) }, resultSchema, options);
}
