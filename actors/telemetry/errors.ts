/** Codes of the telemetry server; every HTTP error body is {code, message}. */
export const TELEMETRY_ERRORS = {
  ROUTE_NOT_FOUND: 'The path does not exist (404). The metrics server has /metrics, /health and /traces/ID.',
  TRACES_OFF:
    'Tracing is off (404). Turn it on with `potoroo debug tracing on`, or set telemetry.trace_sample in config.json.',
  METHOD_NOT_ALLOWED: 'Only GET and HEAD are supported (405).',
  METRICS_UNAVAILABLE: 'The metrics could not be collected (503). See the log for the reason.',
} as const;
