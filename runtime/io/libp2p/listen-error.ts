import { CodedError } from '../../errors.ts';

/**
 * Converts a libp2p listen failure into an error that names the port.
 * @param listen the requested multiaddrs
 * @param key the configuration key or option that sets them
 * @param announceKey the key of the advertised addresses, if there is one
 * @returns PORT_BUSY or LISTEN_FAILED
 */
export function listenError(listen: readonly string[], key: string, error: unknown, announceKey?: string): CodedError {
  const text = (error as Error).message;
  const busy = /EADDRINUSE[^\n]*?:(\d+)\s*$/m.exec(text);
  if (busy !== null) {
    const port = Number(busy[1]);
    return new CodedError(
      'PORT_BUSY',
      `port ${port} is in use: stop the process that listens on it, or change ${key} (${listen.join(', ')})`,
      { port, key },
      { cause: error },
    );
  }
  const foreign = /EADDRNOTAVAIL[^\n]*? (\S+):(\d+)\s*$/m.exec(text);
  if (foreign !== null) {
    const [, host = '', port] = foreign;
    const any = host.includes(':') ? `/ip6/::/tcp/${port}` : `/ip4/0.0.0.0/tcp/${port}`;
    const others = announceKey === undefined ? '' : ` and put the public address in ${announceKey}`;
    return new CodedError(
      'LISTEN_FAILED',
      `this machine has no address ${host} (${key}): listen on ${any}${others}`,
      { key, host },
      { cause: error },
    );
  }
  // libp2p lists each failure with its stack, below advice about a setting that Potoroo does not have.
  const reasons = [...text.matchAll(/^ +(\/\S+): (?:\w*Error: )?(.+)$/gm)].map(([, at, why]) => `${at}: ${why}`);
  return new CodedError(
    'LISTEN_FAILED',
    `cannot listen on ${listen.join(', ')} (${key}): ${reasons.join('; ') || text}`,
    { key },
    { cause: error },
  );
}
