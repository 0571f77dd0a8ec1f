import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { CodedError } from '../../../runtime/errors.ts';
import { HttpClient } from '../../../runtime/http/client.ts';

/** Large enough for a session with a thousand servicers or a page of claims. */
const MAX_ANSWER_BYTES = 16 * 2 ** 20;
const CONNECTIONS = 4;
const TIMEOUT_MS = 10_000;

const MAX_MESSAGE_LENGTH = 500;

/** The node may be someone else's, and its errors reach logs, terminals and clients. */
const errorSchema = z.object({
  code: z.string().regex(/^[A-Z][A-Z0-9_]{0,63}$/),
  message: z.string().transform((text) => text.slice(0, MAX_MESSAGE_LENGTH).replace(/\p{Cc}/gu, ' ')),
});

/** Where to find a node's API: its URL, or the file to which the node writes its URL when it starts listening. */
export interface NodeLocation {
  readonly url: string;
  readonly address_file: string;
}

/** A client for the HTTP API of a local or remote node. */
export class NodeApi {
  readonly #location: NodeLocation;
  #url = '';
  #origin: HttpClient | undefined;

  constructor(location: NodeLocation) {
    this.#location = location;
  }

  /** @param body null sends a GET. @throws the node's own codes, NODE_ANSWER, HTTP_* */
  async ask<T>(path: string, body: unknown, shape: z.ZodType<T>, maxBytes = MAX_ANSWER_BYTES): Promise<T> {
    const answer = await this.#connected().call({
      method: body === null ? 'GET' : 'POST',
      path,
      headers: body === null ? [] : ['content-type', 'application/json'],
      body: body === null ? null : Buffer.from(JSON.stringify(body)),
      timeoutMs: TIMEOUT_MS,
      maxBytes,
    });
    const json = parsed(answer.body);
    if (answer.status !== 200) {
      const error = errorSchema.safeParse(json);
      const code = error.success ? error.data.code : 'NODE_ANSWER';
      throw new CodedError(
        code,
        error.success ? error.data.message : `The node responded to ${path} with status ${answer.status}.`,
        { path, status: answer.status, retryAfter: answer.headers['retry-after'] },
      );
    }
    const result = shape.safeParse(json);
    if (result.success) return result.data;
    const problem = z.prettifyError(result.error).slice(0, 200);
    throw new CodedError('NODE_ANSWER', `The node's response to ${path} has an unexpected format: ${problem}`, {
      path,
    });
  }

  async close(): Promise<void> {
    await this.#origin?.close();
  }

  /** Reads the address on every call, because a restarted node may use another port. */
  #connected(): HttpClient {
    const url = this.#location.url || addressIn(this.#location.address_file);
    if (this.#origin === undefined || url !== this.#url) {
      void this.#origin?.close();
      this.#origin = new HttpClient(url, { connections: CONNECTIONS, maxBytes: MAX_ANSWER_BYTES });
      this.#url = url;
    }
    return this.#origin;
  }
}

function addressIn(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    throw new CodedError('HTTP_UNREACHABLE', `The node is not listening yet: ${file} does not exist.`, { file });
  }
}

function parsed(body: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(body.buffer, body.byteOffset, body.length).toString());
  } catch {
    return null;
  }
}
