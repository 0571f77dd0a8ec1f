import type { Logger } from 'pino';
import type { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import type { AnswerSigner } from '../answer-signer.ts';
import type { BatchHandler } from '../batch-handler.ts';
import type { ServicerMetrics } from '../metrics.ts';

/** What both transports need from the rest of the servicer. */
export interface TransportOptions {
  readonly handler: BatchHandler;
  readonly signer: AnswerSigner;
  /** Counts the answers in memory, and everything that WebSockets buffer. */
  readonly budget: ByteBudget;
  /** The largest batch. */
  readonly maxBodyBytes: number;
  readonly chain: { readonly height: bigint };
  readonly metrics: ServicerMetrics;
  readonly log: Logger;
}
