import * as z from 'zod';
import type { TraceName } from '#actors/byron/traces.ts';

/** Maps cardano-node's severities to log levels. Errors are always logged. */
const LEVELS = {
  Debug: 'debug',
  Info: 'info',
  Notice: 'info',
  Warning: 'warn',
  Error: 'error',
  Critical: 'error',
  Alert: 'error',
  Emergency: 'error',
  Silence: 'error',
} as const;
type Severity = keyof typeof LEVELS;

/** The switch of each trace in cardano-node's legacy tracing system. */
const SWITCHES = {
  ChainDB: 'TraceChainDb',
  Mempool: 'TraceMempool',
  'TxSubmission.TxInbound': 'TraceTxInbound',
  'TxSubmission.TxOutbound': 'TraceTxOutbound',
  'TxSubmission.LocalServer': 'TraceLocalTxSubmissionServer',
  'ChainSync.Client': 'TraceChainSyncClient',
  'ChainSync.ServerHeader': 'TraceChainSyncHeaderServer',
  'ChainSync.ServerBlock': 'TraceChainSyncBlockServer',
  'BlockFetch.Client': 'TraceBlockFetchClient',
  'BlockFetch.Decision': 'TraceBlockFetchDecisions',
  'BlockFetch.Server': 'TraceBlockFetchServer',
} as const satisfies Record<TraceName, string>;
const TRACES = Object.keys(SWITCHES) as TraceName[];

const EVENTS: Readonly<Record<TraceName, string>> = {
  ChainDB: 'each new tip',
  Mempool: 'items added, rejected and removed, with the mempool size',
  'TxSubmission.TxInbound': 'transactions from peers, with the result',
  'TxSubmission.TxOutbound': 'transactions sent to peers',
  'TxSubmission.LocalServer': 'transactions from local clients, with the result',
  'ChainSync.Client': 'headers and rollbacks from peers',
  'ChainSync.ServerHeader': 'responses to peers',
  'ChainSync.ServerBlock': 'responses to local clients',
  'BlockFetch.Decision': 'missing blocks assigned to a peer',
  'BlockFetch.Client': 'ranges fetched',
  'BlockFetch.Server': 'ranges served',
};

const PROMETHEUS_BACKEND = /^PrometheusSimple(?:\s+(?:no)?suffix)?(?:\s+(\S+))?\s+(\d{1,5})\s*$/;

/** cardano-node's YAML parser also reads yes, no, on and off as booleans. */
export const onOff = z.union([z.boolean(), z.stringbool()]);
const severity = z.enum(Object.keys(LEVELS) as Severity[]);
const traceSwitch = (name: TraceName) =>
  onOff.optional().describe(`Log ${EVENTS[name]} (the trace ${name}): true or false`);
const backend = z
  .string()
  .refine(
    (text) => !text.startsWith('PrometheusSimple') || Number(PROMETHEUS_BACKEND.exec(text)?.[2]) <= 65_535,
    'Expected "PrometheusSimple [suffix] [HOST] PORT"',
  );

/** cardano-node's logging keys. */
export const loggingKeys = {
  minSeverity: severity.default('Info').describe('Minimum severity to log, unless TraceOptions is in use'),
  UseTraceDispatcher: onOff.optional().describe('Use TraceOptions. The default is true if that key is present'),
  TraceOptions: z
    .record(
      z.string(),
      z.object({
        severity: severity.optional().describe('Info or Debug turns on the traces of this namespace'),
        backends: z.array(backend).optional().describe('Only PrometheusSimple has an effect'),
      }),
    )
    .optional()
    .describe('Severity by namespace. The namespace "" sets the log level'),
  ...(Object.fromEntries(TRACES.map((name) => [SWITCHES[name], traceSwitch(name)])) as Record<
    (typeof SWITCHES)[TraceName],
    ReturnType<typeof traceSwitch>
  >),
};
type LoggingKeys = z.output<z.ZodObject<typeof loggingKeys>>;

export interface Logging {
  readonly level: (typeof LEVELS)[Severity];
  readonly traces: readonly TraceName[];
  /** The address of the PrometheusSimple backend, if there is one. */
  readonly prometheus?: { readonly host: string; readonly port: number };
}

/** Reads the keys of the tracing system that is in use. Published files keep the other system's keys as stubs. */
export function readLogging(keys: LoggingKeys): Logging {
  const { UseTraceDispatcher, TraceOptions, minSeverity } = keys;
  if (UseTraceDispatcher ?? TraceOptions !== undefined) return readTraceOptions(TraceOptions ?? {});
  const level = LEVELS[minSeverity];
  const isOn = (name: TraceName): boolean => keys[SWITCHES[name]] ?? level === 'debug';
  return { level, traces: level === 'info' || level === 'debug' ? TRACES.filter(isOn) : [] };
}

function readTraceOptions(options: NonNullable<LoggingKeys['TraceOptions']>): Logging {
  // In the first releases of this system, every namespace began with "Node".
  const namespaces = new Map(Object.entries(options).map(([name, one]) => [name.replace(/^Node(\.|$)/, ''), one]));
  const severityOf = (name: string): Severity =>
    namespaces.get(name)?.severity ?? (name === '' ? 'Notice' : severityOf(name.split('.').slice(0, -1).join('.')));
  const isOn = (trace: TraceName): boolean =>
    [trace, ...[...namespaces.keys()].filter((name) => name.startsWith(`${trace}.`))]
      .map(severityOf)
      .some((severity) => severity === 'Info' || severity === 'Debug');
  const backends = namespaces.get('')?.backends ?? [];
  const [, host = '127.0.0.1', port] = backends.map((text) => PROMETHEUS_BACKEND.exec(text)).find(Boolean) ?? [];
  return {
    level: LEVELS[severityOf('')],
    traces: TRACES.filter(isOn),
    ...(port !== undefined && { prometheus: { host, port: Number(port) } }),
  };
}
