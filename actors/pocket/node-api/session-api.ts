import * as z from 'zod';
import type { NodeApi } from './node-api.ts';

const bytesOf = (length: number) =>
  z
    .string()
    .regex(new RegExp(`^[0-9a-f]{${2 * length}}$`))
    .transform((text): Uint8Array => new Uint8Array(Buffer.from(text, 'hex')));

const actorSchema = z.object({
  address: bytesOf(20),
  public_key: bytesOf(32),
  chains: z.array(z.string()),
  service_url: z.string(),
  staked_amount: z
    .string()
    .regex(/^[0-9]{1,78}$/)
    .transform(BigInt),
  output_addr: bytesOf(20),
});

const sessionSchema = z.object({
  session_id: bytesOf(32),
  session_height: z.int().min(0).transform(BigInt),
  num_session_blocks: z.int().min(1).transform(BigInt),
  application: actorSchema.extend({ gateways: z.array(bytesOf(20)) }),
  servicers: z.array(actorSchema),
});

/** A session as the node reports it. The actors have the state that they had when it began. */
export type Session = z.infer<typeof sessionSchema>;
export type SessionServicer = Session['servicers'][number];

/**
 * @param height any height in the session; 0 selects the session of the next block
 * @throws SESSION_UNKNOWN, SESSION_APPLICATION_UNKNOWN, SESSION_EMPTY, RELAYS_NOT_BEGUN, and the errors of NodeApi
 */
export function fetchSession(api: NodeApi, application: string, service: string, height: bigint): Promise<Session> {
  const request = { app_address: application, chain: service, session_height: Number(height) };
  return api.ask('/v1/client/get_session', request, sessionSchema);
}
