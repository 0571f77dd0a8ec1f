/** Runs one step of a scenario, and prints its title and duration. */
export async function step<T>(title: string, run: () => Promise<T>): Promise<T> {
  const startMs = performance.now();
  const report = (mark: string) =>
    console.log(`${mark} ${title} (${((performance.now() - startMs) / 1_000).toFixed(1)} s)`);
  try {
    const result = await run();
    report('ok    ');
    return result;
  } catch (error) {
    report('FAILED');
    throw error;
  }
}
