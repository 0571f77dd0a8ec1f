import { CodedError } from '#runtime/errors.ts';
import { retryAfterMs } from './errors.ts';

const MAX_MESSAGE_CHARACTERS = 500;
const MAX_QUOTED_CHARACTERS = 200;

/** The error in a node's JSON, or null. The node may be someone else's, and its text reaches logs and terminals. */
export function parseNodeError(
  json: unknown,
  data: Record<string, unknown> = {},
  redact = (text: string) => text,
): CodedError | null {
  const { code, message, searched } = Object(json) as Record<string, unknown>;
  if (typeof code !== 'string' || typeof message !== 'string' || !/^[A-Z][A-Z0-9_]{0,63}$/.test(code)) return null;
  return new CodedError(code, printable(redact(message)), {
    ...data,
    ...(searched !== undefined && { searched }),
  });
}

/** The error for a response whose status is not 2xx. It keeps the code and message of the node. */
export function responseError(
  text: string,
  data: { readonly url: string; readonly status: number; readonly retryAfter?: string },
  redact: (text: string) => string,
): CodedError {
  try {
    const error = parseNodeError(JSON.parse(text), data, redact);
    if (error !== null) return error;
  } catch {
    // Not a node's error body: reported as such.
  }
  const quoted = printable(redact(text), MAX_QUOTED_CHARACTERS);
  const waitS = Math.ceil(retryAfterMs({ data }) / 1_000);
  const wait = waitS > 0 ? ` and asks to wait ${waitS} s before a retry` : '';
  return new CodedError('NODE_ANSWER', `${data.url} returned HTTP status ${data.status}${wait}: ${quoted}`, data);
}

/** @throws NODE_ANSWER */
export function parseAnswer(url: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new CodedError('NODE_ANSWER', `${url} did not return JSON. Is this the RPC URL of a node?`);
  }
}

/** Makes a node's text fit for a log or a terminal. */
export function printable(text: string, maxCharacters = MAX_MESSAGE_CHARACTERS): string {
  return text.slice(0, maxCharacters).replace(/\p{Cc}/gu, ' ');
}
