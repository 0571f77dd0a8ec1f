import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

export function gatewayMetrics(registry: Registry) {
  const registers = [registry];
  return {
    requests: new Counter({
      name: 'potoroo_gateway_requests_total',
      help: 'Client requests, by service and response status.',
      labelNames: ['service', 'status'] as const,
      registers,
    }),
    duration: new Histogram({
      name: 'potoroo_gateway_request_duration_seconds',
      help: 'Duration of client requests including retries, by service.',
      labelNames: ['service'] as const,
      buckets: [0.002, 0.01, 0.05, 0.2, 1, 5, 30],
      registers,
    }),
    failures: new Counter({
      name: 'potoroo_gateway_failed_tries_total',
      help: 'Failed attempts to relay a request to a servicer, by reason.',
      labelNames: ['reason'] as const,
      registers,
    }),
    errors: new Counter({
      name: 'potoroo_gateway_errors_total',
      help: 'Client requests that ended with an error of the gateway itself, by error code.',
      labelNames: ['code'] as const,
      registers,
    }),
    hedges: new Counter({
      name: 'potoroo_gateway_hedges_total',
      help: 'Reads that were also sent to a second servicer, by service and by whether that one won or lost.',
      labelNames: ['service', 'result'] as const,
      registers,
    }),
    sockets: new Gauge({ name: 'potoroo_gateway_websockets', help: 'Open WebSockets of clients.', registers }),
    socketMessages: new Counter({
      name: 'potoroo_gateway_websocket_messages_total',
      help: 'Messages from WebSocket clients, by kind: managed (subscribe and unsubscribe), stateless or tunnel.',
      labelNames: ['kind'] as const,
      registers,
    }),
    subscriptions: new Gauge({
      name: 'potoroo_gateway_subscriptions',
      help: 'Active Ethereum subscriptions.',
      registers,
    }),
    subscriptionEvents: new Counter({
      name: 'potoroo_gateway_subscription_events_total',
      help: 'Events delivered to Ethereum subscriptions.',
      registers,
    }),
    subscriptionMoves: new Counter({
      name: 'potoroo_gateway_subscription_moves_total',
      help: "Times that a client's subscriptions moved to another backend socket, by cause: session or failure.",
      labelNames: ['cause'] as const,
      registers,
    }),
  };
}
export type GatewayMetrics = ReturnType<typeof gatewayMetrics>;
