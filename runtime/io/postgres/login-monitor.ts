import type { Socket } from 'node:net';
import { loginError, Refusal } from './errors.ts';
import { notPostgresRefusal } from './socket.ts';

/** Authentication request codes of the PostgreSQL protocol. */
const AUTH_OK = 0;
const AUTH_SASL = 10;
const AUTH_SASL_CONTINUE = 11;
const AUTH_SASL_FINAL = 12;
const METHODS: Readonly<Record<number, string>> = { 3: 'password', 5: 'md5', 7: 'gss', 9: 'sspi' };
export const SUPPORTED_METHODS = ['none', 'password', 'md5', 'scram-sha-256'];
/** A type byte and a length. */
const HEADER_BYTES = 5;
/** Far more than any message of a login. */
const MAX_MESSAGE_BYTES = 65_536;

/**
 * Reads the server's messages alongside postgres.js while a connection is being set up, and turns a failure into a
 * refusal that says what to do. postgres.js retries some failed logins instead of reporting them, and a pooler may send
 * its error only after the login, just before it disconnects.
 * @param allowedMethods from `require_auth`; null for any
 * @param fail must destroy the socket at once, so that no password is sent
 * @returns stops the monitor
 */
export function monitorLogin(
  socket: Socket,
  allowedMethods: readonly string[] | null,
  fail: (error: unknown) => void,
): () => void {
  let buffered: Buffer = Buffer.alloc(0);
  let lastRequest: number | undefined;

  const onAuthentication = (body: Buffer): void => {
    const request = body.readUInt32BE(0);
    const isInScram = lastRequest === AUTH_SASL || lastRequest === AUTH_SASL_CONTINUE;
    // In SCRAM the server proves that it knows the password too. It must not skip that step.
    if (isInScram !== (request === AUTH_SASL_CONTINUE || request === AUTH_SASL_FINAL)) {
      throw new Refusal('DATABASE_REFUSED', 'did not complete SCRAM authentication. Check the host in database.url.');
    }
    if (!isInScram && (request !== AUTH_OK || lastRequest === undefined)) checkMethod(methodOf(body), allowedMethods);
    lastRequest = request;
  };
  const onData = (bytes: Buffer): void => {
    buffered = Buffer.concat([buffered, bytes]);
    try {
      while (buffered.length >= HEADER_BYTES) {
        const [type, end] = [buffered.toString('latin1', 0, 1), 1 + buffered.readUInt32BE(1)];
        if (end < HEADER_BYTES || end > MAX_MESSAGE_BYTES) throw notPostgresRefusal();
        if (buffered.length < end) return;
        const body = buffered.subarray(HEADER_BYTES, end);
        buffered = buffered.subarray(end);
        if (type === 'E') throw loginError(parseError(body));
        if (type === 'R' && body.length >= 4) onAuthentication(body);
        else if (lastRequest !== AUTH_OK && type !== 'N') throw notPostgresRefusal();
      }
    } catch (error) {
      fail(error);
    }
  };
  socket.on('data', onData);
  return () => socket.off('data', onData);
}

function methodOf(request: Buffer): string {
  const code = request.readUInt32BE(0);
  if (code === AUTH_OK) return 'none';
  if (code === AUTH_SASL) return request.includes('SCRAM-SHA-256\0') ? 'scram-sha-256' : 'oauth';
  return METHODS[code] ?? `number ${code}`;
}

function checkMethod(method: string, allowed: readonly string[] | null): void {
  const uses = `uses the authentication method "${method}"`;
  if (allowed !== null && !allowed.includes(method)) {
    throw new Refusal('DATABASE_REFUSED', `${uses}, which require_auth forbids. Check pg_hba.conf and database.url.`);
  }
  if (!SUPPORTED_METHODS.includes(method)) {
    throw new Refusal('DATABASE_REFUSED', `${uses}, which is not supported. Use a password or a client certificate.`);
  }
}

/** An ErrorResponse is a list of strings, each starting with a letter for its field. */
function parseError(body: Buffer): Error {
  const fields = body.toString('utf8').split('\0');
  const field = (letter: string): string => fields.find((one) => one.startsWith(letter))?.slice(1) ?? '';
  return Object.assign(new Error(field('M')), { code: field('C') });
}
