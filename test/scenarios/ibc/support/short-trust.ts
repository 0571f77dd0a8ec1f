/** The first is several times the pause between two steps of a handshake on an idle machine. */
const PERIODS_SECONDS = [15, 45, 135];
/** How Potoroo, ibc-go and the relayer report an expired client. */
const EXPIRED = /IBC_CLIENT_EXPIRED|status:? \(?Expired|header has expired|trusting period has passed/;

/**
 * Runs work that creates a client with a short trusting period, and needs it active. Block times follow the clock, so a
 * test cannot hold an expiry back. If the client expires first, the work starts again with a longer period. Any other
 * error is final.
 */
export async function withShortTrust<T>(work: (periodSeconds: number) => Promise<T>): Promise<T> {
  for (const seconds of PERIODS_SECONDS.slice(0, -1)) {
    try {
      return await work(seconds);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (!EXPIRED.test(`${code} ${message}`)) throw error;
      console.log(`       a trusting period of ${seconds} s is too short for this machine`);
    }
  }
  return work(PERIODS_SECONDS.at(-1)!);
}
