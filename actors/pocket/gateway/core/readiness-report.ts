import type { ServicerState } from './reputation.ts';

export interface ServicerReport {
  readonly state: ServicerState;
  readonly score: number;
  readonly last_failure: string;
  readonly archival: boolean | null;
  /** The latest that the backend has reported. */
  readonly height: number | null;
  readonly chain_id: number | null;
  /** The methods for which the backend has failed. */
  readonly method_scores: Readonly<Record<string, number>>;
}

export interface ServiceReport {
  readonly ready: boolean;
  /** Why no servicer can be used; empty if one can. */
  readonly cause: string;
  readonly has_fallback: boolean;
  readonly session_height: number | null;
  readonly servicers: Readonly<Record<string, ServicerReport>>;
}

/** The body of `/v1/ready`. Anyone can read it, so it contains no API key and no fallback URL. */
export interface ReadinessReport {
  readonly ready: boolean;
  readonly node: { readonly ready: boolean; readonly height: number; readonly block_age_ms: number | null };
  readonly services: Readonly<Record<string, ServiceReport>>;
  /** The number of configured applications in each state. */
  readonly applications: Record<string, number>;
}
