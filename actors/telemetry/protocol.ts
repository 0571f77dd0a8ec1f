import { defineProtocol } from '../../runtime/messaging/protocol.ts';

/** Serves the metrics of all threads over HTTP. It calls each actor's built-in `metrics` request and receives no messages. */
export const telemetryProtocol = defineProtocol('telemetry', {});
export type TelemetryProtocol = typeof telemetryProtocol;
