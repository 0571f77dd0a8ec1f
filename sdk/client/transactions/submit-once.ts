import * as z from 'zod';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import type { Connection, RequestOptions } from '../http/connection.ts';

export interface SubmitResult {
  readonly code: number;
  readonly message: string;
  readonly hash?: string | undefined;
}

const resultSchema = z.object({ code: z.int(), message: z.string(), hash: z.string().optional() });

/** Submits a signed transaction with one request. @throws the errors of Connection */
export function submitOnce(node: Connection, bytes: Uint8Array, options: RequestOptions): Promise<SubmitResult> {
  return node.requestJson('/v1/client/broadcast_tx_sync', { raw_hex_bytes: toHex(bytes) }, resultSchema, options);
}
