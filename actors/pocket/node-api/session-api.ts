import * as z from 'zod';
import { DEFAULT_PRICES, findPricesProblem, type Prices } from '../chain/relays/price.ts';
import { parsePricesJson } from '../chain/state/record-json.ts';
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

const serviceSchema = z
  .object({
    compute_units: z.int(),
    methods: z.array(z.object({ name: z.string(), units: z.int() })),
    target: z.union([
      z.literal('').transform(() => null),
      bytesOf(32).refine((bytes) => bytes.some((byte) => byte !== 0)),
    ]),
  })
  .transform(({ target, ...prices }) => ({ target, prices: parsePricesJson(prices) }))
  .refine(({ prices }) => findPricesProblem(prices) === null);

/** Nodes of protocol version 1 report no service: a call costs one unit, and every relay counts. */
const NO_SERVICE: { target: Uint8Array | null; prices: Prices } = { target: null, prices: DEFAULT_PRICES };

const sessionSchema = z
  .object({
    session_id: bytesOf(32),
    session_height: z.int().min(0).transform(BigInt),
    num_session_blocks: z.int().min(1).transform(BigInt),
    application: actorSchema.extend({ gateways: z.array(bytesOf(20)) }),
    servicers: z.array(actorSchema),
    fishermen: z.array(actorSchema).default([]),
    service: serviceSchema.optional(),
  })
  .transform(({ service = NO_SERVICE, ...session }) => ({ ...session, ...service }));

/**
 * A session as the node reports it. The actors, `prices` and `target` are those from when it began. `target` is null if every
 * relay counts.
 */
export type Session = z.infer<typeof sessionSchema>;
export type SessionServicer = Session['servicers'][number];

/**
 * @param height any height in the session; 0 selects the session of the next block
 * @throws SESSION_UNKNOWN, SESSION_APPLICATION_UNKNOWN, SESSION_EMPTY, RELAYS_NOT_BEGUN, and the errors of NodeApi
 */
export function fetchSession(
  api: Pick<NodeApi, 'ask'>,
  application: string,
  service: string,
  height: bigint,
): Promise<Session> {
  const request = { app_address: application, chain: service, session_height: Number(height) };
  return api.ask('/v1/client/get_session', request, sessionSchema);
}
