/** A reporter for `node --test` that writes one line for each test file: its duration in milliseconds, and its path. */
import { resolve } from 'node:path';

export default async function* reportFileTimes(events) {
  for await (const { type, data } of events) {
    const isFile = type === 'test:complete' && data.nesting === 0 && resolve(data.name) === data.file;
    if (isFile) yield `${Math.round(data.details.duration_ms)} ${data.file}\n`;
  }
}
