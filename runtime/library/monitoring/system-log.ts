/** Sends the log lines of a supervisor and its actors to the program's logger, or else to standard error. */
import { createLazyLog } from '../../logging/lazy-log.ts';
import { LogForwarder } from '../../logging/log-forwarder.ts';
import type { LogLevel } from '../../logging/logging.ts';
import type { SupervisorOptions } from '../../supervision/supervisor-options.ts';
import { attempt } from '../../util/attempt.ts';
import { MAIN } from '../registry.ts';
import { copyError, ERROR_CLASSES } from '../values/errors.ts';
import type { LogFields, Logger } from './types.ts';

/** pino writes these first. A line's own fields may have the same names. */
const HEAD = /^\{"level":"(\w+)","time":"[^"]*",/;
const METHODS: Readonly<Record<string, keyof Logger>> = {
  trace: 'debug',
  debug: 'debug',
  info: 'info',
  warn: 'warn',
  error: 'error',
  fatal: 'error',
};
const DROPPED = 'log lines were dropped because the main thread could not keep up';

interface Line {
  readonly method: keyof Logger;
  readonly fields: LogFields;
  readonly message: string;
}

export function createSystemLog(
  level: LogLevel,
  logger: Logger | undefined,
): Pick<SupervisorOptions, 'log' | 'logOptions' | 'onLog'> {
  const standardError = createLazyLog(MAIN, { level });
  if (logger === undefined) return { log: standardError, logOptions: { level } };

  const write = async ({ method, fields, message }: Line): Promise<void> => {
    try {
      await logger[method](fields, message);
    } catch (error) {
      standardError.error(
        { err: copyError(error), line: { ...fields, err: fields.err?.stack, msg: message } },
        'the logger failed',
      );
    }
  };
  const forwarder = new LogForwarder((line, lost) => {
    if (lost > 0) void write({ method: 'warn', fields: { actor: MAIN, lines: lost }, message: DROPPED });
    void write(parseLine(line));
  });
  // The program's code must not run in the middle of a step of the supervisor.
  const onLog = (line: string): void => void Promise.resolve().then(() => forwarder.take(line));
  const logOptions = { level, forwarder: forwarder.counts };
  return { log: createLazyLog(MAIN, logOptions, onLog), logOptions, onLog };
}

function parseLine(line: string): Line {
  const [head, level] = HEAD.exec(line)!;
  // pino writes invalid JSON for a message that is a symbol or a function.
  const { msg = '', ...fields } = attempt(() => JSON.parse(`{${line.slice(head.length)}`)) ?? {
    actor: MAIN,
    msg: line,
  };
  if (typeof fields.err?.stack === 'string') fields.err = reviveError(fields.err);
  return { method: METHODS[level!]!, fields, message: typeof msg === 'string' ? msg : JSON.stringify(msg) };
}

/** A logger prints a stack trace properly only for a real error. */
function reviveError({ type, message, stack, ...fields }: Record<string, unknown>): Error {
  const { prototype } = ERROR_CLASSES.find(({ name }) => name === type) ?? Error;
  const error: Error = Object.setPrototypeOf(new Error(), prototype);
  for (const [key, value] of Object.entries({ name: type, message, stack }))
    Object.defineProperty(error, key, { value, writable: true, configurable: true });
  return Object.assign(error, fields);
}
