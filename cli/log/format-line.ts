import { styleText } from 'node:util';
import { printable } from '#runtime/logging/printable.ts';

/** A log line as a thread writes it: JSON with a few fixed fields. */
export interface LogLine {
  readonly level: string;
  /** RFC 3339. */
  readonly time: string;
  /** The thread that wrote the line. */
  readonly actor: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

/** Styles part of a line. Without colour support it returns the text unchanged. */
export type Paint = (how: 'dim' | 'bold' | 'red' | 'yellow', text: string) => string;

export const colorize: Paint = (how, text) => styleText(how, text, { validateStream: false });
export const plain: Paint = (_how, text) => text;

const LEVELS: Readonly<Record<string, string>> = {
  trace: 'trace ',
  debug: 'debug ',
  info: '',
  warn: 'WARN  ',
  error: 'ERROR ',
  fatal: 'FATAL ',
};
/** Fields that the line already shows, or that only programs need. */
const UNSHOWN: ReadonlySet<string> = new Set(['level', 'time', 'actor', 'msg', 'trace', 'fact', 'child']);
const STACK_LINES = 8;
const MAX_VALUE = 300;

/** Readable replacements for certain messages. The fields that a replacement uses are not printed again. */
const SENTENCES: Readonly<Record<string, (line: LogLine) => string>> = {
  // The thread also logs this itself, with the stack.
  'actor died': ({ child, code, reason, decision }) =>
    child === undefined ? 'exited with an error' : `${child} died (${code}: ${reason}): ${decision}`,
  'actor was terminated': ({ child, code, reason, decision }) =>
    `${child} was terminated (${code}: ${reason}): ${decision}`,
  'actor is running again': ({ child, recovery_ms }) => `${child} is running again after ${valueText(recovery_ms)} ms`,
  'authenticated peers changed': ({ validators, others }) =>
    `connected to ${validators} validators and ${others} other nodes`,
};

/** Formats a log line as one line of text. For a bug, the stack follows on separate lines. */
export function formatLogLine(line: LogLine, paint: Paint): string {
  const sentence = SENTENCES[line.msg]?.(line) ?? line.msg;
  const text = printable(`${line.actor === 'main' ? '' : `${line.actor}: `}${sentence}`);
  const fields = Object.entries(line)
    .filter(([name]) => !UNSHOWN.has(name))
    .flatMap(([name, value]) => {
      const shown = valueText(value);
      return shown === '' || text.includes(shown) ? [] : [`${name}=${shown}`];
    });
  const rest = fields.length === 0 ? '' : `  ${paint('dim', fields.join(' '))}`;
  return `${formatPrefix(line, paint)}${text}${rest}${stackText(line, paint)}`;
}

/** The time and severity that begin every line. */
export function formatPrefix({ time, level }: Pick<LogLine, 'time' | 'level'>, paint: Paint): string {
  const name = LEVELS[level] ?? `${level} `;
  const severity =
    level === 'warn' ? paint('yellow', name) : name === '' ? '' : paint(isGrave(level) ? 'red' : 'dim', name);
  return `${paint('dim', localTime(time))} ${severity}`;
}

function isGrave(level: string): boolean {
  return level === 'error' || level === 'fatal';
}

/** Formats the month, day and time in the local time zone. */
function localTime(time: string): string {
  const date = new Date(time);
  const two = (value: number): string => String(value).padStart(2, '0');
  const day = `${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  return `${day} ${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
}

function valueText(value: unknown): string {
  if (value === null || value === undefined) return '';
  // Durations come from a clock with thirteen decimals.
  if (typeof value === 'number' && value > 1) return String(Number(value.toFixed(1)));
  if (Array.isArray(value)) return value.map(valueText).join(',');
  if (typeof value !== 'object') return abbreviate(printable(String(value)));
  // Errors, as pino or `toErrorRecord` write them.
  const { code, message } = value as { code?: unknown; message?: unknown };
  if (typeof message === 'string') return abbreviate(printable(code === undefined ? message : `${code}: ${message}`));
  return abbreviate(printable(JSON.stringify(value)));
}

/** Shortens hashes and peer IDs. The JSON log has the full values. */
export function abbreviate(text: string): string {
  if (/^[0-9a-f]{40,}$/.test(text)) return `${text.slice(0, 8)}…`;
  if (/^12D3Koo\w{40,}$/.test(text)) return `…${text.slice(-8)}`;
  return text.length > MAX_VALUE ? `${text.slice(0, MAX_VALUE)}…` : text;
}

/** An error without a code is a bug, and whoever fixes it needs the stack. */
function stackText({ err }: LogLine, paint: Paint): string {
  const { code, stack } = (err ?? {}) as { code?: unknown; stack?: unknown };
  if (code !== undefined || typeof stack !== 'string') return '';
  const frames = stack.split('\n').slice(1, 1 + STACK_LINES);
  return frames.map((frame) => `\n${paint('dim', printable(frame))}`).join('');
}
