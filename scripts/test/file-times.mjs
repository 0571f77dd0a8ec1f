/** A reporter for `node --test` that writes one line for each test file: its duration in milliseconds, and its path. */
export default async function* reportFileTimes(events) {
  for await (const { type, data } of events) {
    const isFile = type === 'test:complete' && data.nesting === 0 && data.name.endsWith('.test.js');
    if (isFile) yield `${Math.round(data.details.duration_ms)} ${data.name}\n`;
  }
}
