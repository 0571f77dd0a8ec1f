/** What a program sees of its actors. These types are public, so they name no package. */

/** Receives log lines in place of standard error. A pino logger and `console` both fit. */
export type Logger = Record<'debug' | 'info' | 'warn' | 'error', (fields: LogFields, message: string) => unknown>;

export interface LogFields {
  /** The actor that wrote the line, or `main` for the supervisor. */
  actor: string;
  err?: Error;
  [field: string]: unknown;
}
