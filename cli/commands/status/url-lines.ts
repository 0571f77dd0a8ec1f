import { needsAttention } from '#actors/pocket/relay/status/core/problems.ts';
import { parseReason } from '#api/health-reason.ts';
import type { RelayProblem, RelayStatus, UrlStatus } from '#api/routes/relays/relay-status.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import { formatColumns } from '../../terminal/columns.ts';

const HEADINGS = ['url', 'state', 'height', 'latency', 'calls', 'last error'];
const TEXT_COLUMNS = [0, 1, 5];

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

/** Leaves out that no servicer is usable if the URLs say why, because the operator of `gateway local` knows only URLs. */
export function inTermsOfUrls(problems: readonly RelayProblem[], { gateway }: RelayStatus): readonly RelayProblem[] {
  if (!gateway?.urls?.some(needsAttention)) return problems;
  return problems.filter(({ reason }) => parseReason(reason).code !== 'NO_USABLE_SERVICER');
}
