import type { Logger } from 'pino';
import type { NodeConfig } from '../../config/schema.ts';
import { LogForwarder } from '../../runtime/logging/log-forwarder.ts';
import { createLog, type LogLevel, logTo, openLog, reopen, reopenLog } from '../../runtime/logging/logging.ts';
import { colorize, plain } from './format-line.ts';
import { TextLog } from './text-log.ts';

type LogConfig = NodeConfig['log'];

/** The log of a node: of its main thread, and, where people read it, of all others through that one. */
export interface NodeLog {
  readonly log: Logger;
  /** Undefined where each thread writes JSON lines. */
  readonly relay: LogForwarder | undefined;
  /** Goes on with another level, and in the file that has its name now. */
  renew(level: LogLevel): void;
  close(): void;
}

/** People read a terminal, programs everything else. */
function isForPeople({ format, file }: LogConfig): boolean {
  if (format !== 'auto') return format === 'text';
  return file === '' && process.stderr.isTTY === true;
}

export function openNodeLog(config: LogConfig): NodeLog {
  if (!isForPeople(config)) {
    const log = createLog('main', config.file === '' ? { level: config.level } : config);
    return { log, relay: undefined, renew: (level) => reopenLog(log, level), close: () => undefined };
  }
  const destination = openLog(config.file || undefined);
  // NO_COLOR and terminals without colours are known to Node.
  const hasColours = config.file === '' && process.stderr.isTTY === true && process.stderr.hasColors();
  const text = new TextLog((line) => destination.write(line), hasColours ? colorize : plain);
  const log = logTo('main', config.level, { write: (line) => text.take(line) });
  return {
    log,
    relay: new LogForwarder((line, lost) => text.take(line, lost)),
    renew(level) {
      log.level = level;
      if (config.file !== '') reopen(destination, log);
    },
    close: () => text.flush(),
  };
}
