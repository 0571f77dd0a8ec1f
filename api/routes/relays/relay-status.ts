import * as z from 'zod';
import { openEnum } from '../fields.ts';
import { defineRoute } from '../route.ts';

const amount = z.string().describe('uPOKT.');
const countsByCode = z.record(z.string(), z.number()).meta({ title: 'Counts' });

const node = z
  .object({ ready: z.boolean(), height: z.number(), block_age_ms: z.number().nullable() })
  .describe('The node that the role queries.')
  .meta({ title: 'RelayNode' });

/** The body of a servicer's `/v1/ready`. Parsing drops all other fields. */
export const servicerReadinessSchema = z
  .object({
    ready: z.boolean(),
    node,
    store: z.object({ ready: z.boolean(), cause: z.string() }),
    services: z.record(
      z.string(),
      z.object({
        ready: z.boolean(),
        backend: z.object({ state: z.string(), cause: z.string(), calls: z.number(), streams: z.number() }),
      }),
    ),
    servicers: z.record(z.string(), z.object({ state: z.string(), services: z.array(z.string()) })),
    low_balance: z.array(z.string()).describe('The keys that will soon be unable to pay their fees.'),
  })
  .meta({ title: 'ServicerReadiness' });
export type ServicerReadiness = z.infer<typeof servicerReadinessSchema>;

/** The body of a gateway's `/v1/ready`. Parsing drops all other fields. */
export const gatewayReadinessSchema = z
  .object({
    ready: z.boolean(),
    node,
    services: z.record(
      z.string(),
      z.object({
        ready: z.boolean(),
        cause: z.string(),
        has_fallback: z.boolean(),
        session_height: z.number().nullable(),
        servicers: z.record(z.string(), z.object({ state: z.string(), score: z.number(), last_failure: z.string() })),
      }),
    ),
    applications: countsByCode,
  })
  .meta({ title: 'GatewayReadiness' });
export type GatewayReadiness = z.infer<typeof gatewayReadinessSchema>;

const earnedSession = z.object({
  application: z.string(),
  servicer: z.string(),
  service: z.string(),
  session_height: z.string(),
  relays: z.number(),
  state: z.string().describe('served, claimed, proved, paid or lost.'),
  upokt: amount,
});

/** The reported part of earnings.json. A session's `reason` is left out, because it can quote error messages. */
export const earningsSummarySchema = z
  .object({
    settled: z.object({ relays: z.number(), claimed: amount, paid: amount, lost: z.number().describe('Relays.') }),
    sessions: z.array(earnedSession).describe('The latest sessions, oldest first.'),
    result: z
      .object({
        from_day: z.string().describe('The first day that it covers, in UTC.'),
        paid: amount,
        fees: amount,
        fines: amount,
        net: z.string().describe('uPOKT. Negative for a loss.'),
      })
      .meta({ title: 'EarningsResult' })
      .optional()
      .describe('The sum of the days that the servicer has recorded. Absent before the first.'),
  })
  .meta({ title: 'Earnings' });

const problem = z
  .object({
    reason: z.string(),
    todo: z.string().describe('The suggested fix.'),
    page: z.string().describe('The section of the manual that explains it.'),
  })
  .meta({ title: 'RelayProblem' });
export type RelayProblem = z.infer<typeof problem>;

const traffic = z
  .object({
    services: z.record(z.string(), z.object({ total: z.number(), failed: z.number() })),
    errors: countsByCode.describe('Failures by cause.'),
  })
  .meta({ title: 'RelayTraffic' });
export type Traffic = z.infer<typeof traffic>;

const role = {
  state: openEnum(['stopped', 'starting', 'silent', 'not_ready', 'ready']).meta({ title: 'RoleState' }),
  pid: z.int().nullable().describe('Null unless it runs as a separate process.'),
  traffic: traffic.nullable().describe('Counts since it started. Null if its metrics are unavailable.'),
  problems: z.array(problem),
};

const servicer = z
  .object({
    ...role,
    readiness: servicerReadinessSchema.nullable(),
    earnings: earningsSummarySchema.nullable(),
  })
  .meta({ title: 'ServicerStatus' });
export type ServicerStatus = z.infer<typeof servicer>;

const ownUrl = z
  .object({
    url: z.string().describe('Without anything that may be a key.'),
    service: z.string(),
    entry: z.string().describe('Its key in `servicer.services`.'),
    state: z.string(),
    chain: z.string().nullable(),
    service_chain: z.string().nullable().describe('The chain that is served.'),
    height: z.number().nullable(),
    latency_ms: z.number().nullable(),
    share: z.number().nullable().describe("Of clients' recent calls, from 0 to 1."),
    last_error: z.string().nullable(),
    last_error_time: z.string().nullable(),
  })
  .meta({ title: 'UrlStatus' });
export type UrlStatus = z.infer<typeof ownUrl>;

const gateway = z
  .object({
    ...role,
    readiness: gatewayReadinessSchema.nullable(),
    urls: z.array(ownUrl).optional().describe('The URLs of `gateway local`.'),
  })
  .meta({ title: 'GatewayStatus' });
export type GatewayStatus = z.infer<typeof gateway>;

const fisherman = z
  .object({
    state: role.state.describe('`ready` while it runs. It has no readiness route.'),
    pid: role.pid,
    samples: countsByCode.describe('Samples since it started, by result.'),
    problems: role.problems,
  })
  .meta({ title: 'FishermanStatus' });
export type FishermanStatus = z.infer<typeof fisherman>;

const relayStatusSchema = z
  .object({ servicer: servicer.nullable(), gateway: gateway.nullable(), fisherman: fisherman.nullable() })
  .describe('The relay roles of a home. A role that it does not have is null. Extension of V1.');
export type RelayStatus = z.infer<typeof relayStatusSchema>;

export type Role = keyof RelayStatus;
export type RoleState = ServicerStatus['state'];

export const getRelayStatus = defineRoute({
  operationId: 'getRelayStatus',
  method: 'GET',
  path: '/v1/node/relays',
  summary: "Get the state of this home's relay roles. Extension of V1.",
  response: relayStatusSchema,
  errors: [403, 503],
});

const sessionEarnings = earnedSession
  .extend({
    settle_height: z.string().nullable().describe('The block that settles its claim. Null unless it is claimed.'),
    fees: amount.optional().describe('uPOKT for its claim and proof, if they are known.'),
    fine: amount.optional().describe('uPOKT of stake that were burned for a missing proof. Absent if none were.'),
  })
  .meta({ title: 'SessionEarnings' });
export type SessionEarnings = z.infer<typeof sessionEarnings>;

export const listEarnings = defineRoute({
  operationId: 'listEarnings',
  method: 'GET',
  path: '/v1/node/earnings',
  summary: "List the sessions of this home's servicer. Extension of V1.",
  response: z
    .object({ sessions: z.array(sessionEarnings) })
    .describe('The open sessions and the last 500 settled ones, oldest first. Empty without a servicer.'),
  errors: [403],
});
