import { CodedError } from '#runtime/errors.ts';
import type { CallOptions, Connection } from './connection.ts';
import { parseAnswer } from './node-error.ts';

/** The longest event lists a thousand validators, in 100 KB. */
const MAX_LINE_CHARACTERS = 4_000_000;

/** One server-sent event. A heartbeat has neither part. */
export interface StreamMessage {
  /** The height that is complete with this message. */
  readonly id?: bigint;
  /** The parsed JSON. */
  readonly data?: unknown;
}

/**
 * Yields the server-sent events of one connection to /v1/subscribe, until the node closes it.
 * @throws the errors of Connection
 */
export async function* readEventStream(
  node: Connection,
  query: string,
  { silenceMs, ...options }: CallOptions & { readonly silenceMs: number },
): AsyncGenerator<StreamMessage, void> {
  let rest = '';
  let message: StreamMessage = {};
  for await (const text of node.stream(`/v1/subscribe?${query}`, silenceMs, options)) {
    const lines = (rest + text).split(/\r?\n/);
    rest = lines.pop()!;
    if (rest.length > MAX_LINE_CHARACTERS) throw new CodedError('NODE_ANSWER', `${node.url} sent an event without end`);
    for (const line of lines) {
      if (/^id: \d{1,15}$/.test(line)) message = { ...message, id: BigInt(line.slice('id: '.length)) };
      if (line.startsWith('data: ')) message = { ...message, data: parseAnswer(node.url, line.slice('data: '.length)) };
      if (line !== '') continue;
      yield message;
      message = {};
    }
  }
}
