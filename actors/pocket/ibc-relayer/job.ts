import type { Logger } from 'pino';
import { IBC_ERRORS } from '#chain/ibc/errors.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { HTTP_ERRORS } from '#runtime/io/http/errors.ts';
import { IBC_RELAYER_ERRORS } from './errors.ts';
import type { IbcRelayerMetrics } from './metrics.ts';

/** A node can make up error codes, and each label value would be a new time series. */
const COUNTED_CODES = new Set([
  ...Object.keys({ ...IBC_RELAYER_ERRORS, ...IBC_ERRORS, ...HTTP_ERRORS }),
  'NODE_BEHIND',
]);

export interface JobOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: IbcRelayerMetrics;
}

/**
 * `worked`: run the next round at once. `waiting`: there is work that cannot be done yet. `stuck`: all that is left has
 * failed repeatedly. `idle`: nothing is left.
 */
export type Outcome = 'worked' | 'waiting' | 'stuck' | 'idle';

/** Work that is repeated in rounds. Each round begins by reading the chains, so a restart loses nothing. */
export interface Job {
  /** The channel or client that it serves. */
  readonly subject: { readonly chain: string; readonly id: string };
  runRound(): Promise<Outcome>;
}

export function reportFailure(
  { log, metrics }: JobOptions,
  { subject }: Pick<Job, 'subject'>,
  error: unknown,
  fields: object = {},
): void {
  const record = toErrorRecord(error);
  metrics.failures.inc({ ...subject, code: COUNTED_CODES.has(record.code) ? record.code : 'OTHER' });
  log.warn({ ...subject, ...fields, error: record }, 'relaying failed; retrying');
}
