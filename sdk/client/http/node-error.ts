import * as z from 'zod';
import { CodedError } from '../../../runtime/errors.ts';

/** The body of an error response. */
export const nodeErrorSchema = z.object({ code: z.string(), message: z.string() });

/** The error for a response whose status is not 2xx. It keeps the code and message of the node. */
export function answerError(url: string, status: number, text: string): CodedError {
  try {
    const said = nodeErrorSchema.safeParse(JSON.parse(text));
    if (said.success) return new CodedError(said.data.code, said.data.message, { status, url });
  } catch {
    // Not a node's error body: reported as such.
  }
  return new CodedError('NODE_ANSWER', `${url} returned HTTP status ${status}: ${text.slice(0, 200)}`, { status });
}

/** @throws NODE_ANSWER */
export function parseAnswer(url: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new CodedError('NODE_ANSWER', `${url} did not return JSON. Is this the RPC URL of a node?`);
  }
}
