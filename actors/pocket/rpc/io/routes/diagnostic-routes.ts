import type { FastifyInstance, FastifyRequest } from 'fastify';
import type * as z from 'zod';
import type { Clock } from '../../../../../runtime/clock.ts';
import { CodedError, toErrorRecord } from '../../../../../runtime/errors.ts';
import { homeLayout } from '../../../../../runtime/files/home-layout.ts';
import { crashReportSchema, readRecord, readRecords } from '../../../../../runtime/supervision/records.ts';
import { relayStatusSchema } from '../../../relay-status/core/schema.ts';
import { probeRelayRoles } from '../../../relay-status/probe.ts';
import type { RpcConfig } from '../../config.ts';
import { cached } from '../../core/cached.ts';
import { checkHost, checkOrigin } from '../../core/live/origin-check.ts';
import {
  type CrashesResponse,
  crashesResponse,
  crashResponse,
  historyResponse,
  nodeActorsResponse,
} from '../../core/node-responses.ts';
import { redactText, redactValue } from '../../core/redact.ts';
import { errorResponse } from '../../core/responses.ts';
import { RPC_ERRORS } from '../../errors.ts';
import type { NodeStats } from '../live/node-stats.ts';
import type { Recorder } from '../live/recorder.ts';

/** Report files and the relay roles are read at most once per second. */
const CACHE_MS = 1_000;

interface InsideParts {
  readonly clock: Clock;
  readonly config: RpcConfig;
  readonly figures: NodeStats;
  readonly recorder: Recorder;
  /** Directory of crash reports. */
  readonly crashes: string;
  readonly home: string;
}

/** Diagnostic routes for the operator: actor status, recent figures, relay roles and crash reports. */
export function registerDiagnosticRoutes(
  app: FastifyInstance,
  { clock, config, figures, recorder, crashes, home }: InsideParts,
): void {
  const reports = cached(clock, CACHE_MS, async () => reportsIn(crashes));
  const relays = cached(clock, CACHE_MS, async () => {
    const actors = (await figures.actors()).map(({ name }) => name);
    return probeRelayRoles(homeLayout(home), { actors });
  });
  const about = (summary: string, answer: z.ZodType) => ({
    onRequest: diagnosticGuard(config),
    schema: { tags: ['node'], summary, response: { 200: answer, 403: errorResponse, 503: errorResponse } },
  });

  app.get('/v1/node/actors', about('Get the status of each actor. Extension of V1.', nodeActorsResponse), async () => ({
    actors: await figures.actors(),
  }));
  app.get('/v1/node/history', about("Get the node's recent figures. Extension of V1.", historyResponse), async () => ({
    samples: await recorder.history(),
  }));
  app.get(
    '/v1/node/relays',
    about("Get the state of this home's relay roles. Extension of V1.", relayStatusSchema),
    () => relays(),
  );
  app.get('/v1/node/crashes', about('List stored crash reports. Extension of V1.', crashesResponse), () => reports());
  app.get<{ Params: { name: string } }>(
    '/v1/node/crashes/:name',
    about('Get a crash report, with secrets redacted. Extension of V1.', crashResponse),
    async ({ params }) => reportOf(crashes, params.name),
  );
}

/** Returns a hook that keeps other web sites from reading a diagnostic route. */
export function diagnosticGuard({ cors_origins }: RpcConfig): (request: FastifyRequest) => Promise<void> {
  return async ({ headers }) => {
    const visitor = { host: headers.host, origin: headers.origin };
    checkOrigin(visitor, cors_origins);
    checkHost(visitor, cors_origins);
  };
}

function reportsIn(directory: string): CrashesResponse {
  const { records } = readRecords(directory, crashReportSchema);
  return {
    crashes: records.map(({ id, content: { actor, time, reason } }) => ({
      name: id,
      actor,
      time,
      code: reason.code,
      message: redactText(reason.message),
    })),
  };
}

/** @throws REPORT_MISSING, REPORT_UNREADABLE */
function reportOf(directory: string, name: string): unknown {
  try {
    return redactValue(readRecord(directory, name, crashReportSchema).content);
  } catch (error) {
    const code = toErrorRecord(error).code as keyof typeof RPC_ERRORS;
    // The original message would reveal the path of the home directory.
    throw code in RPC_ERRORS ? new CodedError(code, RPC_ERRORS[code]) : error;
  }
}
