import { record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { DONE, FOREVER, type MiniProtocol } from '../mini-protocol.ts';

export type LocalSubmissionMessage =
  /** A transaction as CBOR: see transaction-encoding.ts. */
  | { readonly type: 'submit'; readonly item: Uint8Array }
  | { readonly type: 'accepted' | 'done' }
  /** The published CBOR of the rejection. */
  | { readonly type: 'rejected'; readonly reason: Uint8Array };

const MAX_BYTES = 4_000_000;

export const localSubmission: MiniProtocol<LocalSubmissionMessage> = {
  name: 'local tx-submission',
  number: 6,
  first: 'idle',
  queueBytes: MAX_BYTES,
  states: {
    idle: { agency: 'client', next: { submit: 'busy', done: DONE }, maxBytes: MAX_BYTES, timeoutMs: FOREVER },
    busy: { agency: 'server', next: { accepted: 'idle', rejected: 'idle' }, maxBytes: MAX_BYTES, timeoutMs: FOREVER },
  },
  encode(message) {
    switch (message.type) {
      case 'submit':
        return record(uint(0), message.item);
      case 'accepted':
        return record(uint(1));
      case 'rejected':
        return record(uint(2), message.reason);
      case 'done':
        return record(uint(3));
    }
  },
  decode(reader, tag, length) {
    if (length === 2 && tag === 0) return { type: 'submit', item: reader.value() };
    if (length === 1 && tag === 1) return { type: 'accepted' };
    if (length === 2 && tag === 2) return { type: 'rejected', reason: reader.value() };
    if (length === 1 && tag === 3) return { type: 'done' };
    return undefined;
  },
};
