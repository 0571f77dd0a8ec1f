import { type Logger, pino } from 'pino';

/** A logger that keeps its lines for the test to read. */
export function recordLog(): { log: Logger; lines: Record<string, unknown>[] } {
  const lines: Record<string, unknown>[] = [];
  return { log: pino({}, { write: (line) => lines.push(JSON.parse(line)) }), lines };
}
