import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

/** @param nowMs the wall clock */
export function ibcRelayerMetrics(registry: Registry, nowMs: () => number) {
  const { collected, counter, gauge } = metricFactory(registry, 'potoroo_ibc');
  const labelNames = ['chain', 'client'] as const;
  const expiries = new Map<string, { labels: { chain: string; client: string }; atMs: number }>();
  collected(
    'client_expiry_seconds',
    'Time until the client on this chain expires. It keeps falling while the chain cannot be reached.',
    labelNames,
    (gauge) => {
      gauge.reset();
      for (const { labels, atMs } of expiries.values()) gauge.set(labels, (atMs - nowMs()) / 1_000);
    },
  );
  return {
    setExpiry(labels: { chain: string; client: string }, atMs: number): void {
      expiries.set(`${labels.chain}/${labels.client}`, { labels, atMs });
    },
    /** The client is no longer kept alive, so its expiry must raise no alert. */
    forgetClient(labels: { chain: string; client: string }): void {
      expiries.delete(`${labels.chain}/${labels.client}`);
      this.trustingPeriod.remove(labels);
      this.frozen.remove(labels);
    },
    trustingPeriod: gauge(
      'client_trusting_period_seconds',
      'How long the client stays usable without an update.',
      ...labelNames,
    ),
    frozen: gauge(
      'client_frozen',
      '1 if the client is frozen, or holds a header that contradicts the chain that it follows.',
      ...labelNames,
    ),
    openPackets: gauge(
      'open_packets',
      'Packets that were sent on this channel, and are neither acknowledged nor timed out.',
      'chain',
      'channel',
    ),
    filteredPackets: gauge(
      'filtered_packets',
      'Open packets of this channel that exceed max_packet_bytes, and wait for their timeout.',
      'chain',
      'channel',
    ),
    balance: gauge(
      'relayer_balance',
      "Balance of the relayer's account on this chain, in the fee token's smallest unit.",
      'chain',
      'denom',
    ),
    minBalance: gauge(
      'relayer_min_balance',
      'The balance below which the account needs funds: min_balance, or the fees of ten full transactions.',
      'chain',
      'denom',
    ),
    packets: counter(
      'packets_relayed',
      "Committed packet messages, by the packet's source and action: receive, acknowledge or timeout. Includes those that another relayer sent first.",
      'chain',
      'channel',
      'action',
    ),
    failures: counter(
      'relayer_failures',
      'Failed rounds and transactions, by the channel or client that they were for, and error code. The relayer retries them.',
      'chain',
      'id',
      'code',
    ),
  };
}
export type IbcRelayerMetrics = ReturnType<typeof ibcRelayerMetrics>;
