import { connect, type Socket } from 'node:net';

/** All connections read into this buffer, which bypasses Node.js streams. */
const READ_BUFFER = Buffer.alloc(64 * 1024);
const HEADERS_END = '\r\n\r\n';

export interface Response {
  /** 0 if the connection was lost. */
  readonly status: number;
  readonly body: string;
}

/**
 * A keep-alive HTTP connection for one request at a time, whose response has a `content-length`. The load generator
 * shares the machine with the nodes, and a general client would cost as much as the server that it measures.
 */
export class Connection {
  readonly #url: URL;
  #socket: Socket | null = null;
  #received = '';
  #resolve: (response: Response) => void = () => {};

  constructor(url: string) {
    this.#url = new URL(url);
  }

  /** Connects if necessary. @param json ASCII */
  post(path: string, json: string): Promise<Response> {
    const headers = `host: ${this.#url.host}\r\ncontent-type: application/json\r\ncontent-length: ${json.length}`;
    this.#received = '';
    this.#socket ??= this.#connect();
    this.#socket.write(`POST ${path} HTTP/1.1\r\n${headers}${HEADERS_END}${json}`, 'latin1');
    return new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  close(): void {
    this.#socket?.destroy();
  }

  #connect(): Socket {
    const callback = (size: number): boolean => {
      this.#receive(READ_BUFFER.toString('latin1', 0, size));
      return true;
    };
    const { hostname: host, port } = this.#url;
    const socket = connect({ host, port: Number(port), noDelay: true, onread: { buffer: READ_BUFFER, callback } });
    // `close` follows every error.
    socket.on('error', () => {});
    return socket.on('close', () => {
      this.#socket = null;
      this.#resolve({ status: 0, body: '' });
    });
  }

  #receive(chunk: string): void {
    this.#received += chunk;
    const end = this.#received.indexOf(HEADERS_END);
    if (end < 0) return;
    const length = /\ncontent-length: (\d+)/i.exec(this.#received)?.[1];
    const body = this.#received.slice(end + HEADERS_END.length);
    if (length === undefined) this.close();
    else if (body.length >= Number(length)) this.#finish({ status: Number(this.#received.split(' ', 2)[1]), body });
  }

  #finish(response: Response): void {
    // A node ends a connection after 10,000 requests. The next request opens another.
    if (/\nconnection: close/i.test(this.#received.slice(0, -response.body.length))) {
      this.#socket?.removeAllListeners('close').destroy();
      this.#socket = null;
    }
    this.#resolve(response);
  }
}
