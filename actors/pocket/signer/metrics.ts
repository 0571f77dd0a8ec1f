import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';

/** The metrics of a signer. */
export type SignerMetrics = ReturnType<typeof signerMetrics>;

export function signerMetrics(registry: Registry) {
  const { counter, histogram } = metricFactory(registry, 'potoroo_signer');
  return {
    signatures: counter(
      'signatures',
      'New signatures, by message type (propose, vote) and step. Repeats of a stored signature are not counted',
      'type',
      'step',
    ),
    checkpoints: counter('checkpoints', 'IBC checkpoints signed'),
    refusals: counter(
      'refusals',
      'Requests refused by a safety rule or because of a fault, by error code. SIGN_CONFLICT is an attempt to double-sign',
      'code',
    ),
    record_seconds: histogram(
      'fsync_seconds',
      'Time to sync the safety record to disk before a signature is released. It limits the speed of consensus',
      [0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5],
    ),
  };
}

/** The metrics that `potoroo signer serve` has in addition. */
export type ServerMetrics = ReturnType<typeof signerServerMetrics>;

export function signerServerMetrics(registry: Registry) {
  const { counter } = metricFactory(registry, 'potoroo_signer');
  return {
    takeovers: counter(
      'takeovers',
      'Times that a remote signer began to serve another node, by cause (vacant, disconnected, silent, behind, stalled, handover)',
      'cause',
    ),
  };
}

/** The metrics of a node with a remote signer. */
export type RemoteMetrics = ReturnType<typeof remoteSignerMetrics>;

export function remoteSignerMetrics(registry: Registry) {
  const { counter, gauge, histogram } = metricFactory(registry, 'potoroo_signer_remote');
  return {
    connected: gauge('connected', '1 while the remote signer is connected. While it is 0, this validator cannot sign'),
    active: gauge('active', '1 while the remote signer serves this node, and 0 on a standby'),
    nodes: gauge(
      'nodes',
      'The nodes that the remote signer allows, by state (active, ready, behind, no_quorum, absent). A ready one can take over',
      'state',
    ),
    connects: counter('connects', 'Attempts to reach the remote signer, by outcome (connected, failed)', 'outcome'),
    seconds: histogram(
      'seconds',
      'Round-trip time of requests to the remote signer, including its fsync. It limits the speed of consensus',
      [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 2],
    ),
  };
}
