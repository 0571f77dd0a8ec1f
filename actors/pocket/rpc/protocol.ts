import { readyRequest } from '#actors/telemetry/protocol.ts';
import { defineProtocol } from '#runtime/messaging/protocol.ts';

/** The HTTP API. Apart from readiness probes, it serves only HTTP clients. */
export const rpcProtocol = defineProtocol('rpc', { ask: { ready: readyRequest } });
export type RpcProtocol = typeof rpcProtocol;
