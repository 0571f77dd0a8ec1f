import { defineProtocol, request } from '#runtime/messaging/protocol.ts';

/**
 * Serves the metrics of all threads over HTTP. It calls each actor's built-in `metrics` request and receives no
 * messages.
 */
export const telemetryProtocol = defineProtocol('telemetry', {});
export type TelemetryProtocol = typeof telemetryProtocol;

/** The request `ready` of an actor that serves clients. The main thread forwards readiness probes with it. */
export const readyRequest = request<{ service: string }, { isReady: boolean }>('normal', 3_500);
