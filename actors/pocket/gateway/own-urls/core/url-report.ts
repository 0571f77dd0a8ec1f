import type { ServicerReport } from '../../core/readiness-report.ts';
import type { CheckState, Verdict } from './assessment.ts';
import { type Chain, toEthereumId } from './chain-name.ts';

/**
 * - `checking`: its first check has not ended;
 * - `failing`: it passes its checks, but clients' calls keep failing;
 * - `excluded`: `allowed_servicers` or `denied_servicers` leaves it out.
 */
export type UrlState = CheckState | 'checking' | 'failing' | 'excluded';

/** What the operator is told about one URL. It has no secret. */
export interface UrlReport {
  readonly name: string;
  readonly entry: string;
  readonly state: UrlState;
  readonly chain: Chain | undefined;
  readonly height: bigint | undefined;
  readonly latencyMs: number | undefined;
  /** Of the clients' recent calls, from 0 to 1. Undefined for a WebSocket. */
  readonly share: number | undefined;
  readonly lastError: { readonly code: string; readonly atMs: number } | undefined;
}

export interface UrlsReport {
  readonly service: string;
  readonly chain: Chain | undefined;
  readonly urls: readonly UrlReport[];
}

/** How `/v1/ready` shows the servicer of a URL that gets no calls. */
export function reportWithheld({ state, cause, heights: [height], chain }: Verdict): ServicerReport {
  const chainId = toEthereumId(chain);
  return {
    state: state === 'behind' || state === 'wrong_chain' ? state : 'failing',
    score: 0,
    last_failure: cause,
    archival: null,
    height: height === undefined ? null : Number(height),
    chain_id: chainId === undefined ? null : Number(chainId),
    method_scores: {},
  };
}
