export const OBSERVER_ERRORS = {
  METRICS_URL_INVALID: "A URL of --metrics is not a node's metrics server. Its home has the URL in run/metrics.url.",
} as const;
