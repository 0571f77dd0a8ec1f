import type { Logger } from 'pino';

/** The groups of frequent events that an operator can switch on. Each name is cardano-node's namespace for them. */
export type TraceName =
  | 'ChainDB'
  | 'Mempool'
  | 'TxSubmission.TxInbound'
  | 'TxSubmission.TxOutbound'
  | 'TxSubmission.LocalServer'
  | 'ChainSync.Client'
  | 'ChainSync.ServerHeader'
  | 'ChainSync.ServerBlock'
  | 'BlockFetch.Client'
  | 'BlockFetch.Decision'
  | 'BlockFetch.Server';

/** A logger for each trace that is on. With `traces.Mempool?.info(…)`, a trace that is off costs nothing. */
export type Traces = Readonly<Partial<Record<TraceName, Logger>>>;

/** The same traces, with a `peer` field in every event. */
export function tracesForPeer(traces: Traces, peer: string): Traces {
  return Object.fromEntries(Object.entries(traces).map(([name, log]) => [name, log.child({ peer })]));
}

/** Traces are logged at level info with a `trace` field, whatever the level of `log` is. */
export function openTraces(log: Logger, names: readonly TraceName[] = []): Traces {
  return Object.fromEntries(names.map((name) => [name, log.child({ trace: name }, { level: 'info' })]));
}
