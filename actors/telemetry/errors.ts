/** Codes of the telemetry server; every HTTP error body is {code, message}. */
export const TELEMETRY_ERRORS = {
  ROUTE_NOT_FOUND: 'The path does not exist (404). The metrics server has /metrics, /health and /traces/ID.',
  TRACES_OFF:
    'Tracing is disabled (404). Set telemetry.trace_sample in config.json (1 traces everything) and restart the node.',
  METHOD_NOT_ALLOWED: 'Only GET and HEAD are supported (405).',
  METRICS_UNAVAILABLE: 'The metrics could not be collected (503). See the log for the reason.',
} as const;
