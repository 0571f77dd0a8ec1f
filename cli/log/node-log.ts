import type { Logger } from 'pino';
import type { NodeConfig } from '#config/schema.ts';
import { openLog } from '#runtime/logging/destination.ts';
import { LogForwarder } from '#runtime/logging/log-forwarder.ts';
import { createLog, type LogLevel, logTo, reopen, reopenLog, reportLoss } from '#runtime/logging/logging.ts';
import { colorize, plain } from './format-line.ts';
import { TextLog } from './text-log.ts';

type LogConfig = NodeConfig['log'];

/** The logger of a node's main thread. In text format, all other threads log through it. */
export interface NodeLog {
  readonly log: Logger;
  /** Undefined if each thread writes its own JSON lines. */
  readonly forwarder: LogForwarder | undefined;
  /** Sets the level and reopens the log file, which may have been rotated. */
  renew(level: LogLevel): void;
  close(): void;
}

/** `auto` selects text on a terminal and JSON elsewhere. */
function isForPeople({ format, file }: LogConfig): boolean {
  if (format !== 'auto') return format === 'text';
  return file === '' && process.stderr.isTTY === true;
}

export function openNodeLog(config: LogConfig): NodeLog {
  if (!isForPeople(config)) {
    const log = createLog('main', config.file === '' ? { level: config.level } : config);
    return { log, forwarder: undefined, renew: (level) => reopenLog(log, level), close: () => undefined };
  }
  const destination = openLog(config.file || undefined, (lines) => reportLoss(log, lines));
  // Node takes NO_COLOR and terminals without colour support into account.
  const hasColours = config.file === '' && process.stderr.isTTY === true && process.stderr.hasColors();
  const text = new TextLog(destination.write, hasColours ? colorize : plain);
  const log: Logger = logTo('main', config.level, { write: (line) => text.take(line) });
  return {
    log,
    forwarder: new LogForwarder((line, lost) => text.take(line, lost)),
    renew(level) {
      log.level = level;
      reopen(destination, log);
    },
    close: () => text.flush(),
  };
}
