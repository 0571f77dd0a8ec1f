/** A network that looks again after a look has thrown, and tells what was thrown last when it gives up. */
interface PollingNetwork {
  until(what: string, poll: () => Promise<boolean>): Promise<unknown>;
}

/** Repeats assertions about a network until they hold. If they never do, the error shows what they saw. */
export async function eventually(
  network: PollingNetwork,
  what: string,
  check: () => void | Promise<void>,
): Promise<void> {
  await network.until(what, async () => {
    await check();
    return true;
  });
}
