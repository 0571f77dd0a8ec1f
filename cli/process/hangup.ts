/**
 * Handles SIGHUP in a server process without exiting. Log rotation sends the signal. So does a terminal that is
 * closed, after which writes to it fail and are ignored. Scripts that were written for nginx send SIGUSR1 instead.
 */
export function onHangup(renew: () => void): void {
  const ignore = (): void => undefined;
  process.on('SIGHUP', () => {
    for (const stream of [process.stdout, process.stderr]) {
      if (stream.listenerCount('error') === 0) stream.on('error', ignore);
    }
    renew();
  });
  process.on('SIGUSR1', () => renew());
}
