import { defineProtocol } from '../../../runtime/messaging/protocol.ts';

/** The HTTP API. It serves HTTP clients only and accepts no messages from other actors. */
export const rpcProtocol = defineProtocol('rpc', {});
export type RpcProtocol = typeof rpcProtocol;
