/** systemd's journal takes a line's priority from a prefix such as `<4>`, and stores the line without it. */
import { fstatSync } from 'node:fs';

/** Syslog priorities, by log level. Any other level is informational. */
const PRIORITIES: Readonly<Record<string, number>> = { fatal: 2, error: 3, warn: 4, debug: 7, trace: 7 };
const INFO = 6;
/** The journal's default `LineMax=`, less a prefix and a line break. It reads the rest of a longer line as a new one. */
const MAX_LINE_BYTES = 48 * 1_024 - 4;
/** The journal also ends a line at a NUL character. */
const LINE_END = /[\n\0]/;

const STREAMS = { stdout: 1, stderr: 2 } as const;
export type StandardStream = keyof typeof STREAMS;

const found: Partial<Record<StandardStream, boolean>> = {};

/**
 * True if the stream is connected to the journal. Child processes inherit `JOURNAL_STREAM` even if their output is
 * redirected, so the device and inode in it must be those of the stream.
 */
export function isJournal(stream: StandardStream): boolean {
  const named = process.env.JOURNAL_STREAM;
  found[stream] ??= named !== undefined && named === identify(STREAMS[stream]);
  return found[stream];
}

function identify(descriptor: number): string {
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  return `${dev}:${ino}`;
}

/** The text to write to a standard stream: with priorities for the journal, and otherwise unchanged. */
export function forStream(stream: StandardStream, level: string, text: string): string {
  return isJournal(stream) ? withPriority(level, text) : text;
}

/** Prefixes and ends everything that the journal reads as a line, so that no part of the text can choose a priority. */
export function withPriority(level: string, text: string): string {
  const lines = text.split(LINE_END);
  if (lines.at(-1) === '') lines.pop();
  return lines
    .flatMap(splitLongLine)
    .map((line) => `<${PRIORITIES[level] ?? INFO}>${line}\n`)
    .join('');
}

function splitLongLine(line: string): string[] {
  const parts: string[] = [];
  let rest = line;
  while (Buffer.byteLength(rest) > MAX_LINE_BYTES) {
    const { read } = new TextEncoder().encodeInto(rest, new Uint8Array(MAX_LINE_BYTES));
    parts.push(rest.slice(0, read));
    rest = rest.slice(read);
  }
  return [...parts, rest];
}
