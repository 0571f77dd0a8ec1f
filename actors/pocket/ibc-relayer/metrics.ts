import { Counter, Gauge, type Registry } from 'prom-client';

/** @param nowMs the wall clock */
export function ibcRelayerMetrics(registry: Registry, nowMs: () => number) {
  const registers = [registry];
  const labelNames = ['chain', 'client'] as const;
  const expiries = new Map<string, { labels: { chain: string; client: string }; atMs: number }>();
  new Gauge({
    name: 'potoroo_ibc_client_expiry_seconds',
    help: 'Time until the client on this chain expires. It keeps falling while the chain cannot be reached.',
    labelNames,
    registers,
    collect() {
      this.reset();
      for (const { labels, atMs } of expiries.values()) this.set(labels, (atMs - nowMs()) / 1_000);
    },
  });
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
    trustingPeriod: new Gauge({
      name: 'potoroo_ibc_client_trusting_period_seconds',
      help: 'How long the client stays usable without an update.',
      labelNames,
      registers,
    }),
    frozen: new Gauge({
      name: 'potoroo_ibc_client_frozen',
      help: '1 if the client is frozen, or holds a header that contradicts the chain that it follows.',
      labelNames,
      registers,
    }),
    openPackets: new Gauge({
      name: 'potoroo_ibc_open_packets',
      help: 'Packets that were sent on this channel, and are neither acknowledged nor timed out.',
      labelNames: ['chain', 'channel'] as const,
      registers,
    }),
    filteredPackets: new Gauge({
      name: 'potoroo_ibc_filtered_packets',
      help: 'Open packets of this channel that exceed max_packet_bytes, and wait for their timeout.',
      labelNames: ['chain', 'channel'] as const,
      registers,
    }),
    balance: new Gauge({
      name: 'potoroo_ibc_relayer_balance',
      help: "Balance of the relayer's account on this chain, in the fee token's smallest unit.",
      labelNames: ['chain', 'denom'] as const,
      registers,
    }),
    minBalance: new Gauge({
      name: 'potoroo_ibc_relayer_min_balance',
      help: 'The balance below which the account needs funds: min_balance, or the fees of ten full transactions.',
      labelNames: ['chain', 'denom'] as const,
      registers,
    }),
    packets: new Counter({
      name: 'potoroo_ibc_packets_relayed_total',
      help: "Committed packet messages, by the packet's source and action: receive, acknowledge or timeout. Includes those that another relayer sent first.",
      labelNames: ['chain', 'channel', 'action'] as const,
      registers,
    }),
    failures: new Counter({
      name: 'potoroo_ibc_relayer_failures_total',
      help: 'Failed rounds and transactions, by the channel or client that they were for, and error code. The relayer retries them.',
      labelNames: ['chain', 'id', 'code'] as const,
      registers,
    }),
  };
}
export type IbcRelayerMetrics = ReturnType<typeof ibcRelayerMetrics>;
