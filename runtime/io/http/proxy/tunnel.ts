import { once } from 'node:events';
import * as http from 'node:http';
import { Agent as HttpsAgent, request as requestHttps } from 'node:https';
import { isIP, type Socket } from 'node:net';
import * as querystring from 'node:querystring';
import { connect as connectTls } from 'node:tls';
import { CodedError, toErrorRecord } from '../../../errors.ts';
import { hostOf } from '../../../formats/ip-address.ts';
import { isSecure, portOf, proxyFor } from './settings.ts';

/** For the proxy's answer and the TLS handshake together. */
const TUNNEL_TIMEOUT_MS = 10_000;

export interface TunnelOptions {
  /** The IP address to connect to. By default, the proxy resolves the target's host name. */
  readonly address?: string | undefined;
  /** PEM certificates that replace the default certificate authorities for the target. */
  readonly ca?: string | undefined;
}

/**
 * Opens a connection to `target` with the proxy's CONNECT method. TLS runs from end to end inside it.
 * @throws PROXY_FAILED, and the errors of the TLS handshake
 */
export async function openTunnel(proxy: URL, target: URL, { address, ca }: TunnelOptions = {}): Promise<Socket> {
  const signal = AbortSignal.timeout(TUNNEL_TIMEOUT_MS);
  const host = hostOf(target);
  const socket = await requestTunnel(proxy, address ?? host, portOf(target), signal);
  if (!isSecure(target)) return socket;
  const secure = connectTls({ socket, host, ca, ...(!isIP(host) && { servername: host }) });
  try {
    await once(secure, 'secureConnect', { signal });
    return secure;
  } catch (error) {
    secure.destroy();
    throw error;
  }
}

/** An agent for `node:http` and `ws` that connects to `target` through its proxy, if any. @throws PROXY_INVALID */
export function createAgent(target: URL, options: http.AgentOptions & Pick<TunnelOptions, 'ca'> = {}): http.Agent {
  const agent = new (isSecure(target) ? HttpsAgent : http.Agent)(options);
  const proxy = proxyFor(target);
  if (proxy === null) return agent;
  return Object.assign(agent, {
    createConnection(_options: unknown, done: (error: Error | null, socket?: Socket) => void): undefined {
      openTunnel(proxy, target, { ca: options.ca }).then((socket) => done(null, socket), done);
    },
  });
}

async function requestTunnel(proxy: URL, host: string, port: number, signal: AbortSignal): Promise<Socket> {
  const authority = `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
  const login = Buffer.from(querystring.unescape(`${proxy.username}:${proxy.password}`)).toString('base64');
  const request = (isSecure(proxy) ? requestHttps : http.request)({
    method: 'CONNECT',
    host: hostOf(proxy),
    port: portOf(proxy),
    // Node would otherwise check the proxy's certificate against the Host header.
    servername: isIP(hostOf(proxy)) ? '' : hostOf(proxy),
    path: authority,
    headers: { host: authority, ...(proxy.username !== '' && { 'proxy-authorization': `Basic ${login}` }) },
    agent: false,
  });
  const failure = (cause: string) =>
    new CodedError(
      'PROXY_FAILED',
      `The proxy ${proxy.host} did not open a connection (${cause}). Check it, or set NO_PROXY.`,
    );
  const [response, socket] = (await once(request.end(), 'connect', { signal }).catch((error: unknown) => {
    request.on('error', () => undefined).destroy();
    throw failure(signal.aborted ? `no answer within ${TUNNEL_TIMEOUT_MS} ms` : toErrorRecord(error).code);
  })) as [http.IncomingMessage, Socket];
  // The connection can fail before its user has attached a listener.
  socket.on('error', () => undefined);
  if (response.statusCode === 200) return socket.setNoDelay();
  socket.destroy();
  throw failure(`status ${response.statusCode}`);
}
