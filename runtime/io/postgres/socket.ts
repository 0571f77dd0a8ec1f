import { once } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { checkServerIdentity, connect as connectTls } from 'node:tls';
import { errorCode, LostConnection, Refusal } from './errors.ts';
import type { TlsPolicy } from './tls.ts';
import type { DatabaseTarget, Endpoint } from './url.ts';

/** The SSLRequest message of the PostgreSQL protocol: its length, then the code 80877103. */
const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');
/** Node's codes for a certificate that is self-signed, expired, revoked, or issued for another host. */
const CERTIFICATE_CODES = /CERT|CRL|^UNABLE_TO_/;

/**
 * Opens a socket that is ready for the login message, encrypted as the URL requires.
 * @param signal destroys the socket, also after this function has returned
 * @throws Refusal, LostConnection, or the system's error
 */
export async function openSocket(server: DatabaseTarget, endpoint: Endpoint, signal: AbortSignal): Promise<Socket> {
  const { address, port } = endpoint;
  const isUnix = address.startsWith('/');
  const socket = isUnix ? connect(`${address}/.s.PGSQL.${port}`) : connect({ host: address, port, noDelay: true });
  destroyOn(signal, socket);
  await once(socket, 'connect', { signal });
  if (isUnix) return socket;
  if (server.keepaliveMs !== null) socket.setKeepAlive(true, server.keepaliveMs);
  const { tls } = endpoint;
  if (tls === null) return socket;
  if (tls.isDirect || (await isTlsOffered(socket))) return startTls(socket, tls, endpoint.host, signal);
  if (!tls.isRequired) return socket;
  const advice = tls.isDefault
    ? ', which a server on another host needs. Enable ssl on the server. If the network is trusted, add sslmode=disable to the URL.'
    : '. Enable ssl on the server, or change sslmode in database.url.';
  throw new Refusal('DATABASE_REFUSED', `does not offer TLS${advice}`);
}

export function notPostgresRefusal(): Refusal {
  return new Refusal('DATABASE_REFUSED', 'is not a PostgreSQL server. Check the host and port in database.url.');
}

function destroyOn(signal: AbortSignal, socket: Socket): void {
  // Whoever waits for the socket listens for errors too. An error between two waits must not end the thread.
  socket.on('error', () => undefined);
  signal.addEventListener('abort', () => socket.destroy(), { once: true });
}

async function isTlsOffered(socket: Socket): Promise<boolean> {
  socket.write(SSL_REQUEST);
  const reply = await new Promise<string>((resolve, reject) => {
    socket.once('data', (bytes: Buffer) => resolve(bytes.toString('latin1')));
    socket.once('close', () => reject(new LostConnection()));
  });
  if (reply === 'S' || reply === 'N') return reply === 'S';
  // The server could not start a backend. Its text is not authenticated, so it is not shown.
  if (reply.startsWith('E')) throw new LostConnection('the server failed before the TLS handshake');
  throw notPostgresRefusal();
}

async function startTls(plain: Socket, tls: TlsPolicy, host: string, signal: AbortSignal): Promise<Socket> {
  const socket = connectTls({
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
    ...tls.options,
    socket: plain,
    ...(tls.sendsServerName && isIP(host) === 0 && { servername: host }),
    ...(tls.isDirect && { ALPNProtocols: ['postgresql'] }),
  });
  destroyOn(signal, socket);
  try {
    await once(socket, 'secureConnect', { signal });
    return socket;
  } catch (error) {
    if (tls.isDirect && errorCode(error) === 'ECONNRESET') {
      const message =
        'closed the connection during the TLS handshake. sslnegotiation=direct needs PostgreSQL 17 or newer.';
      throw new Refusal('DATABASE_REFUSED', message, { isTemporary: true, cause: error });
    }
    throw tlsError(error);
  }
}

/** A Refusal for a failed TLS handshake; any other error is returned unchanged. */
export function tlsError(error: unknown): unknown {
  const code = errorCode(error);
  const { message, reason = message } = error as Error & { reason?: string };
  if (code.startsWith('ERR_SSL_')) {
    const advice = 'Check sslcert, sslkey and the TLS versions in database.url.';
    return new Refusal('DATABASE_REFUSED', `failed the TLS handshake (${reason}). ${advice}`, { cause: error });
  }
  if (!CERTIFICATE_CODES.test(code)) return error;
  const advice = 'Set sslrootcert=FILE in database.url to the certificate of its issuer, or correct the host.';
  return new Refusal('DATABASE_CERTIFICATE', `has a certificate that is not trusted (${message}). ${advice}`, {
    cause: error,
  });
}
