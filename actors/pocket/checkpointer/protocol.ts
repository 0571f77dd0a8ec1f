import { defineProtocol, message, request } from '#runtime/messaging/protocol.ts';

/** The checkpointer runs only while the feature `ibc` is on. Otherwise messages are dropped and requests fail. */
export const checkpointerProtocol = defineProtocol('checkpointer', {
  tell: {
    /** Tries to complete the checkpoint of a committed height with votes from peers. The sender retries. */
    want: message<{ height: bigint }>('bulk'),
  },
  ask: {
    /** This node's canonical votes for a height, for a peer. If it has none, it starts to sign that height. */
    votes: request<{ height: bigint }, { votes: Uint8Array[] }>('normal', 5_000),
  },
});
export type CheckpointerProtocol = typeof checkpointerProtocol;
