import { defineProtocol, message, request } from '../../messaging/protocol.ts';

/** Two small actors for the runtime's tests: one that misbehaves on demand, and one that calls it. */
export const echoProtocol = defineProtocol('echo', {
  tell: { note: message<{ text: string; data: Uint8Array }>('bulk') },
  ask: {
    say: request<{ text: string; amount: bigint }, { text: string; amount: bigint; incarnation: number }>(
      'high',
      2_000,
    ),
    /**
     * `throw` fails the request, and `die…` throws outside of it. `exit` ends the thread with code 7.
     * `trap` traps in a kernel. `heap` and `buffers` consume memory. `hang` blocks the thread, and `syscall` blocks it
     * so that it cannot be terminated. `sleep` responds after 300 ms.
     */
    misbehave: request<{ how: string }, { how: string }>('bulk', 2_000),
  },
  emit: { noted: message<{ text: string }>('control') },
});

export const callerProtocol = defineProtocol('caller', {
  ask: {
    call: request<
      { text: string; amount: bigint },
      { text: string; amount: bigint; incarnation: number; code: string }
    >('control', 5_000),
    provoke: request<{ how: string }, { code: string }>('control', 5_000),
    flood: request<{ messages: number; bytes: number }, { sent: number }>('control', 20_000),
    /** Stores a note for the next incarnation. Returns the previous note and the actors that are up. */
    remember: request<{ note: string }, { note: string; peers: string }>('control', 5_000),
    state: request<object, { incarnation: number; noted: string[]; rebound: string[] }>('control', 5_000),
  },
});
