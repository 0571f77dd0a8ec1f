/**
 * A reporter for `node --test` that writes one line of JSON for each process, and for each test file that shares one.
 */
export default async function* reportFileResults(events) {
  for await (const { type, data } of events) {
    if (type !== 'test:complete' || data.nesting > 0 || !/\.(test\.ts|shared\.mjs)$/.test(data.name)) continue;
    const { duration_ms: ms, error } = data.details;
    yield `${JSON.stringify({ path: data.name, ms, hasFailed: error !== undefined })}\n`;
  }
}
