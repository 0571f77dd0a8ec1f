import type { ServicerState } from './reputation.ts';

export type ApplicationState = 'unknown' | 'staked' | 'unstaked' | 'not_delegated' | 'paused' | 'unstaking';

export interface ServiceReport {
  readonly ready: boolean;
  /** Why no servicer can be used; empty if one can. */
  readonly cause: string;
  readonly has_fallback: boolean;
  readonly session_height: number | null;
  readonly servicers: Readonly<
    Record<string, { state: ServicerState; score: number; last_failure: string; archival: boolean | null }>
  >;
}

/** The body of `/v1/ready`. Anyone can read it, so it contains no API key and no fallback URL. */
export interface ReadinessReport {
  readonly ready: boolean;
  readonly node: { readonly ready: boolean; readonly height: number; readonly block_age_ms: number | null };
  readonly services: Readonly<Record<string, ServiceReport>>;
  /** The number of configured applications in each state. */
  readonly applications: Partial<Record<ApplicationState, number>>;
}
