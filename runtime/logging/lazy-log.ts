import type { Logger } from 'pino';
import { createLog, type LogOptions } from './logging.ts';

const LEVELS: readonly PropertyKey[] = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'];

/**
 * A logger that is created for its first line. Most threads of a program never log, and loading pino would take a
 * fifth of their start.
 */
export function createLazyLog(actor: string, options: LogOptions, forward?: (line: string) => void): Logger {
  const disabled = LEVELS.slice(0, LEVELS.indexOf(options.level));
  let log: Logger | undefined;
  const open = (): Logger => (log ??= createLog(actor, options, forward));
  return new Proxy({} as Logger, {
    get(_, key) {
      if (log === undefined && disabled.includes(key)) return ignore;
      const value: unknown = Reflect.get(open(), key);
      return typeof value === 'function' ? value.bind(log) : value;
    },
    set: (_, key, value) => Reflect.set(open(), key, value),
  });
}

function ignore(): void {}
