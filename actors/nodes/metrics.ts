import { Gauge, type Registry } from 'prom-client';

export interface ProtocolMetrics {
  readonly version: Gauge;
  readonly upgradeNeeded: Gauge;
}

/** The metrics of a Pocket node's main thread. */
export function protocolMetrics(registry: Registry): ProtocolMetrics {
  const gauge = (name: string, help: string): Gauge => new Gauge({ name, help, registers: [registry] });
  return {
    version: gauge('potoroo_protocol_version', 'Protocol version of the latest block'),
    upgradeNeeded: gauge(
      'potoroo_upgrade_needed_height',
      'First height that needs a protocol version or feature that this software lacks; 0 if none is scheduled',
    ),
  };
}
