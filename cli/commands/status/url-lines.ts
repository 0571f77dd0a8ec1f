import { findBackendProblems, needsAttention } from '#actors/pocket/relay/status/core/problems.ts';
import { type HealthReason, parseReason } from '#api/health-reason.ts';
import type { RelayProblem, RelayStatus, UrlStatus } from '#api/routes/relays/relay-status.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import { formatColumns } from '../../terminal/columns.ts';

const HEADINGS = ['url', 'state', 'height', 'latency', 'calls', 'last error'];
const TEXT_COLUMNS = [0, 1, 5];
const BACKEND_CODES = ['BACKEND_DOWN', 'BACKEND_FAILING'];

/** A table with one line for each URL of `gateway local`. */
export function formatUrls(urls: readonly UrlStatus[], nowMs: number): string[] {
  const rows = urls.map(({ url, state, height, latency_ms, share, last_error, last_error_time }) => [
    url,
    state,
    height ?? '-',
    latency_ms === null ? '-' : `${latency_ms} ms`,
    share === null ? '-' : `${Math.round(100 * share)} %`,
    last_error === null ? '-' : `${last_error}, ${formatAge(nowMs - Date.parse(last_error_time!))} ago`,
  ]);
  return urls.length === 0 ? [] : formatColumns([HEADINGS, ...rows], TEXT_COLUMNS).map((line) => `  ${line}`);
}

function formatAge(ageMs: number): string {
  return formatDuration(1_000 * Math.max(1, Math.round(ageMs / 1_000)));
}

/** Replaces the servicer's problems with its backends, because the operator of `gateway local` knows only URLs. */
export function inTermsOfUrls(
  problems: readonly RelayProblem[],
  { servicer, gateway }: RelayStatus,
): readonly RelayProblem[] {
  const urls = gateway?.urls;
  if (urls === undefined) return problems;
  const isReplaced = ({ part, code }: HealthReason): boolean =>
    part === 'servicer' ? BACKEND_CODES.includes(code) : code === 'NO_USABLE_SERVICER' && urls.some(needsAttention);
  // The servicer also notices a failed call or `health_check` between two of the gateway's checks.
  const unreported = Object.entries(servicer?.readiness?.services ?? {}).flatMap(([entry, { backend }]) => {
    const own = urls.find((one) => one.entry === entry);
    // An entry that repeats a URL has no line of its own.
    const isReported = own === undefined ? urls.some(needsAttention) : needsAttention(own);
    return isReported ? [] : findBackendProblems(own?.url ?? `service ${entry}`, backend);
  });
  return [...problems.filter(({ reason }) => !isReplaced(parseReason(reason))), ...unreported];
}
