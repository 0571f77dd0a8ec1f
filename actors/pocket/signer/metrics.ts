import { Gauge, type Registry } from 'prom-client';
import { Counter, Histogram } from '../../../runtime/plain-metrics.ts';

/** The metrics of a signer. */
export interface SignerMetrics {
  readonly signatures: Counter<'type' | 'step'>;
  readonly checkpoints: Counter;
  readonly refusals: Counter<'code'>;
  readonly record_seconds: Histogram;
}

export function signerMetrics(registry: Registry): SignerMetrics {
  return {
    signatures: new Counter({
      name: 'potoroo_signer_signatures_total',
      help: 'New signatures, by message type (propose, vote) and step. Repeats of a stored signature are not counted',
      labelNames: ['type', 'step'],
      registers: [registry],
    }),
    checkpoints: new Counter({
      name: 'potoroo_signer_checkpoints_total',
      help: 'IBC checkpoints signed',
      registers: [registry],
    }),
    refusals: new Counter({
      name: 'potoroo_signer_refusals_total',
      help: 'Requests refused by a safety rule or because of a fault, by error code. SIGN_CONFLICT is an attempt to double-sign',
      labelNames: ['code'],
      registers: [registry],
    }),
    record_seconds: new Histogram({
      name: 'potoroo_signer_fsync_seconds',
      help: 'Time to sync the safety record to disk before a signature is released. It limits the speed of consensus',
      buckets: [0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5],
      registers: [registry],
    }),
  };
}

/** The metrics of a node with a remote signer. */
export interface RemoteMetrics {
  readonly connected: Gauge;
  readonly connects: Counter<'outcome'>;
  readonly seconds: Histogram;
}

export function remoteSignerMetrics(registry: Registry): RemoteMetrics {
  return {
    connected: new Gauge({
      name: 'potoroo_signer_remote_connected',
      help: '1 while the remote signer is connected. While it is 0, this validator cannot sign',
      registers: [registry],
    }),
    connects: new Counter({
      name: 'potoroo_signer_remote_connects_total',
      help: 'Attempts to reach the remote signer, by outcome (connected, failed)',
      labelNames: ['outcome'],
      registers: [registry],
    }),
    seconds: new Histogram({
      name: 'potoroo_signer_remote_seconds',
      help: 'Round-trip time of requests to the remote signer, including its fsync. It limits the speed of consensus',
      buckets: [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 2],
      registers: [registry],
    }),
  };
}
