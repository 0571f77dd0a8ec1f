import { type Dashboard, gauge, increase, named, p99, panel, rate } from './panels.ts';

/** Servicers and gateways, inside nodes or as separate processes. */
export const RELAYS_DASHBOARD: Dashboard = {
  title: 'relays',
  rows: {
    Servicer: [
      panel('Relays', 'reqps', 'By service and code; 0 is served, the others are refusals.', [
        rate('potoroo_servicer_relays_total', 'service', 'code'),
      ]),
      panel('Batch stages, p99', 's', 'check, backend, record.', [
        p99('potoroo_servicer_stage_duration_seconds', 'stage'),
      ]),
      panel('Backend calls', 'none', 'In flight or queued. A rise indicates a slow backend.', [
        gauge('potoroo_servicer_backend_calls', 'service'),
      ]),
      panel('Backends up', 'none', '0 while a backend is down or failing.', [
        gauge('potoroo_servicer_backend_up', 'service'),
      ]),
      panel('Backend failures', 'short', 'Per second, by cause.', [
        rate('potoroo_servicer_backend_failures_total', 'service', 'cause'),
      ]),
      panel(
        'Batches refused',
        'short',
        'Per second, by code. A few RELAY_SESSION_OVER at a session change are normal.',
        [rate('potoroo_servicer_batches_refused_total', 'code')],
      ),
      panel('Keys', 'none', 'Only a staked key joins new sessions.', [gauge('potoroo_servicer_keys', 'state')]),
      panel('Streams', 'none', 'Open streams and WebSockets to backends.', [
        gauge('potoroo_servicer_backend_streams', 'service'),
      ]),
      panel('Relay store up', 'none', '0 while Valkey is down or full.', [gauge('potoroo_servicer_store_up')]),
    ],
    Earnings: [
      panel('uPOKT per hour', 'none', 'claimed, then paid or lost.', [
        increase('potoroo_miner_upokt_total', '1h', 'state'),
      ]),
      panel('Relays settled per hour', 'none', 'paid or lost. A session that was never claimed is lost too.', [
        increase('potoroo_miner_relays_settled_total', '1h', 'state'),
      ]),
      panel('Unsettled sessions', 'none', 'Relay logs that claims and proofs are built from.', [
        gauge('potoroo_miner_logs'),
      ]),
      panel('Claims and proofs refused', 'short', 'Per second, by error code. They are resubmitted.', [
        rate('potoroo_miner_transactions_refused_total', 'code'),
      ]),
    ],
    Gateway: [
      panel('Client requests', 'reqps', 'By service and status.', [
        rate('potoroo_gateway_requests_total', 'service', 'status'),
      ]),
      panel('Request duration, p99', 's', 'Including retries.', [
        p99('potoroo_gateway_request_duration_seconds', 'service'),
      ]),
      panel('Failed attempts', 'short', 'Per second, by reason. The gateway retried with another servicer.', [
        rate('potoroo_gateway_failed_tries_total', 'reason'),
      ]),
      panel('Services ready', 'none', '0 if no servicer and no fallback URL can serve the service.', [
        gauge('potoroo_gateway_service_ready', 'service'),
      ]),
      panel('Gateway errors', 'short', "Per second, by code. A service's own errors are not included.", [
        rate('potoroo_gateway_errors_total', 'code'),
      ]),
      panel('Compute units', 'short', 'Per second. Applications pay for these, including retries, hedges and probes.', [
        rate('potoroo_gateway_compute_units_total', 'service'),
      ]),
    ],
    Routing: [
      panel('Servicers in the session', 'none', 'By state: healthy, slow, failing or behind.', [
        gauge('potoroo_gateway_servicers', 'service', 'state'),
      ]),
      panel('Hedges', 'short', 'Per second. If few win, hedging costs more than it gains.', [
        rate('potoroo_gateway_hedges_total', 'service', 'result'),
      ]),
      panel('Fallback requests', 'short', 'Per second. No servicer answered these.', [
        rate('potoroo_gateway_fallbacks_total', 'service', 'result'),
      ]),
    ],
    WebSockets: [
      panel('Clients and subscriptions', 'none', '', [
        named('clients', gauge('potoroo_gateway_websockets')),
        named('subscriptions', gauge('potoroo_gateway_subscriptions')),
      ]),
      panel('Subscription events', 'short', 'Per second, delivered to clients.', [
        rate('potoroo_gateway_subscription_events_total'),
      ]),
      panel('Subscription moves', 'short', 'Per second, by cause: session or failure.', [
        rate('potoroo_gateway_subscription_moves_total', 'cause'),
      ]),
    ],
    Fisherman: [
      panel('Samples', 'short', 'Per second: correct, wrong, unanswered or discarded.', [
        rate('potoroo_fisherman_samples_total', 'service', 'result'),
      ]),
      panel('Sessions', 'none', 'Any state but sampled says why a session is not sampled.', [
        gauge('potoroo_fisherman_sessions', 'state'),
      ]),
      panel('Reports per hour', 'none', 'paid, missed or fined.', [
        increase('potoroo_fisherman_reports_total', '1h', 'state'),
      ]),
    ],
  },
};
