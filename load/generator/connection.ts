import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Endpoint } from '#api/client/endpoint.ts';
import { hostOf } from '#runtime/formats/ip-address.ts';
import { isSecure, portOf, proxyFor } from '#runtime/io/http/proxy/settings.ts';
import { openTunnel } from '#runtime/io/http/proxy/tunnel.ts';
import { LOST, type Response, ResponseReader } from './response-reader.ts';

/** All plain connections read into this buffer, which bypasses Node.js streams. */
const READ_BUFFER = Buffer.alloc(64 * 1024);
/** Twice a node's default wait for a commit. */
const TIMEOUT_MS = 20_000;

/**
 * A keep-alive HTTP/1.1 connection for one request at a time. A general client would cost several times as much as a
 * signature for each request, and as much as the server that it measures.
 */
export class Connection {
  readonly #url: URL;
  readonly #endpoint: Endpoint;
  readonly #headers: string;
  readonly #timer = setTimeout(() => this.#resolve && this.close(), TIMEOUT_MS).unref();
  #socket: Socket | null = null;
  #reader = new ResponseReader();
  #resolve: ((response: Response) => void) | null = null;

  /** @param url may have a path, and a query or a login for a proxy */
  constructor(url: string) {
    this.#url = new URL(url);
    this.#endpoint = new Endpoint(url);
    const headers = { host: this.#url.host, 'content-type': 'application/json', ...this.#endpoint.headers };
    this.#headers = Object.entries(headers).reduce((text, [name, value]) => `${text}${name}: ${value}\r\n`, '');
  }

  /** Connects if necessary, and never rejects. It never repeats a request. @param json ASCII. None for GET */
  request(path: string, json = ''): Promise<Response> {
    const target = this.#endpoint.urlOf(path).slice(this.#url.origin.length);
    const length = json && `content-length: ${json.length}\r\n`;
    const request = `${json ? 'POST' : 'GET'} ${target} HTTP/1.1\r\n${this.#headers}${length}\r\n${json}`;
    this.#reader = new ResponseReader();
    this.#timer.refresh();
    return new Promise((resolve) => {
      this.#resolve = resolve;
      if (this.#socket === null) void this.#connect(request);
      else this.#socket.write(request, 'latin1');
    });
  }

  /** Ends the request in flight. A later request connects again. */
  close(): void {
    this.#disconnect();
    this.#finish(LOST);
  }

  async #connect(request: string): Promise<void> {
    const resolve = this.#resolve;
    const socket = await this.#open().catch(() => null);
    // `close` follows every error.
    socket?.on('error', () => {});
    if (this.#resolve !== resolve) socket?.destroy();
    else if (socket === null) this.#finish(LOST);
    else {
      this.#socket = socket.setNoDelay().on('close', () => socket === this.#socket && this.#onClose());
      socket.write(request, 'latin1');
    }
  }

  async #open(): Promise<Socket> {
    const [host, port, proxy] = [hostOf(this.#url), portOf(this.#url), proxyFor(this.#url)];
    if (proxy === null && !isSecure(this.#url)) {
      const callback = (size: number): boolean => this.#receive(READ_BUFFER.toString('latin1', 0, size));
      return connect({ host, port, onread: { buffer: READ_BUFFER, callback } });
    }
    const servername = isIP(host) ? '' : host;
    const socket = proxy === null ? connectTls({ host, port, servername }) : await openTunnel(proxy, this.#url);
    return socket.on('data', (data) => this.#receive(data.toString('latin1')));
  }

  #receive(text: string): true {
    const response = this.#resolve === null ? LOST : this.#reader.read(text);
    if (response === null) return true;
    if (response.status === 0 || this.#reader.isLast) this.#disconnect();
    this.#finish(response);
    return true;
  }

  #onClose(): void {
    this.#socket = null;
    this.#finish(this.#reader.end());
  }

  #disconnect(): void {
    this.#socket?.destroy();
    this.#socket = null;
  }

  #finish(response: Response): void {
    this.#resolve?.(response);
    this.#resolve = null;
  }
}
