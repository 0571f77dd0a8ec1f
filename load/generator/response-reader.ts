export interface Response {
  /** 0 if no valid response arrived. */
  readonly status: number;
  /** One character for each byte. */
  readonly body: string;
}

export const LOST: Response = { status: 0, body: '' };
/** As in the client library. */
const MAX_BYTES = 64 * 1024 * 1024;
const LINE_END = '\r\n';
const HEAD_END = '\r\n\r\n';

/** Parses one HTTP/1.1 response, whose body ends by its length, its last chunk or the connection (RFC 9112, 6.3). */
export class ResponseReader {
  /** The server closes the connection after this response. */
  isLast = false;
  #status = 0;
  #length: number | 'chunked' | 'until closed' | undefined;
  #unread = '';
  #chunks = '';

  /** Returns null while the response is incomplete. */
  read(text: string): Response | null {
    this.#unread += text;
    if (this.#unread.length + this.#chunks.length > MAX_BYTES) return LOST;
    this.#length ??= this.#readHead();
    if (this.#length === 'chunked') return this.#readChunks();
    const isComplete = typeof this.#length === 'number' && this.#unread.length >= this.#length;
    return isComplete ? { status: this.#status, body: this.#unread } : null;
  }

  /** The response, after the server has closed the connection. */
  end(): Response {
    return this.#length === 'until closed' ? { status: this.#status, body: this.#unread } : LOST;
  }

  #readHead(): number | 'chunked' | 'until closed' | undefined {
    const end = this.#unread.indexOf(HEAD_END);
    if (end < 0) return undefined;
    const head = this.#unread.slice(0, end);
    this.#unread = this.#unread.slice(end + HEAD_END.length);
    this.#status = Number(/^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1] ?? 0);
    if (this.#status >= 100 && this.#status < 200) return this.#readHead();
    this.isLast = /\nconnection: *close/i.test(head);
    const length = /\ncontent-length: *(\d+)/i.exec(head)?.[1];
    if (length !== undefined) return Number(length);
    return /\ntransfer-encoding: *chunked/i.test(head) ? 'chunked' : 'until closed';
  }

  #readChunks(): Response | null {
    for (let end = this.#unread.indexOf(LINE_END); end >= 0; end = this.#unread.indexOf(LINE_END)) {
      const [size, start] = [Number.parseInt(this.#unread.slice(0, end), 16), end + LINE_END.length];
      if (!(size >= 0)) return LOST;
      if (size === 0) return this.#unread.endsWith(HEAD_END) ? { status: this.#status, body: this.#chunks } : null;
      if (this.#unread.length < start + size + LINE_END.length) break;
      this.#chunks += this.#unread.slice(start, start + size);
      this.#unread = this.#unread.slice(start + size + LINE_END.length);
    }
    return null;
  }
}

/** The JSON of a successful response, or undefined. */
export function parseBody({ status, body }: Response): unknown {
  try {
    return status === 200 ? JSON.parse(body) : undefined;
  } catch {
    return undefined;
  }
}
