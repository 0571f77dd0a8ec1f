import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { CodedError } from '../runtime/errors.ts';
import { HttpOrigin } from './origin.ts';

/** The largest answer that is asked for: a session of a thousand servicers, a page of claims. */
const MAX_ANSWER_BYTES = 16 * 2 ** 20;
const CONNECTIONS = 4;
const TIMEOUT_ms = 10_000;

const MAX_MESSAGE_LENGTH = 500;

/** The node may be someone else's, and its errors reach logs, terminals and clients. */
const errorSchema = z.object({
  code: z.string().regex(/^[A-Z][A-Z0-9_]{0,63}$/),
  message: z.string().transform((text) => text.slice(0, MAX_MESSAGE_LENGTH).replace(/\p{Cc}/gu, ' ')),
});

/** Where the API of a node is: its URL, or a file that has it once the node listens. */
export interface NodePlace {
  readonly url: string;
  readonly address_file: string;
}

/** Asks a node over its HTTP API: one in this process, on this machine or elsewhere. */
export class NodeApi {
  readonly #place: NodePlace;
  #url = '';
  #origin: HttpOrigin | undefined;

  constructor(place: NodePlace) {
    this.#place = place;
  }

  /** @param body null: a GET. @throws the node's own codes, NODE_ANSWER, HTTP_* */
  async ask<T>(path: string, body: unknown, shape: z.ZodType<T>): Promise<T> {
    const answer = await this.#connected().call({
      method: body === null ? 'GET' : 'POST',
      path,
      headers: body === null ? [] : ['content-type', 'application/json'],
      body: body === null ? null : Buffer.from(JSON.stringify(body)),
      timeout_ms: TIMEOUT_ms,
    });
    const json = parsed(answer.body);
    if (answer.status !== 200) {
      const error = errorSchema.safeParse(json);
      const code = error.success ? error.data.code : 'NODE_ANSWER';
      throw new CodedError(code, error.success ? error.data.message : `${path}: status ${answer.status}`, { path });
    }
    const result = shape.safeParse(json);
    if (result.success) return result.data;
    const problem = z.prettifyError(result.error).slice(0, 200);
    throw new CodedError('NODE_ANSWER', `${path} has another form than expected: ${problem}`, { path });
  }

  async close(): Promise<void> {
    await this.#origin?.close();
  }

  /** The node may have come back at another port. */
  #connected(): HttpOrigin {
    const url = this.#place.url || addressIn(this.#place.address_file);
    if (this.#origin === undefined || url !== this.#url) {
      void this.#origin?.close();
      this.#origin = new HttpOrigin(url, { connections: CONNECTIONS, maxBytes: MAX_ANSWER_BYTES });
      this.#url = url;
    }
    return this.#origin;
  }
}

function addressIn(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    throw new CodedError('HTTP_UNREACHABLE', `the node does not listen yet: there is no ${file}`, { file });
  }
}

function parsed(body: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(body.buffer, body.byteOffset, body.length).toString());
  } catch {
    return null;
  }
}
