import { formatDuration } from '#runtime/logging/duration.ts';
import type { CrashReport } from '#runtime/supervision/records/crash-report.ts';
import type { DeadLetter } from '#runtime/supervision/records/dead-letters.ts';
import type { StoredEntry } from '#runtime/supervision/records/files.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { formatMegabytes } from './format-status.ts';

/** A body can be a block of several megabytes. The file and `--json` have all of it. */
const MAX_BODY_CHARACTERS = 4_000;

export function formatCrashList(reports: readonly StoredEntry<CrashReport>[]): string[] {
  if (reports.length === 0) return ['no crash reports'];
  const rows = reports.map(({ id, content: { time, actor, reason, decision } }) => [
    time,
    actor,
    reason.code,
    decision,
    id,
  ]);
  return formatColumns([['time', 'actor', 'reason', 'decision', 'id'], ...rows]);
}

export function formatCrashReport({ path, content: report }: StoredEntry<CrashReport>): string[] {
  const { reason, memory } = report;
  const data = Object.keys(reason.data).length === 0 ? [] : [['', JSON.stringify(reason.data)] as const];
  return [
    ...fields([
      ['actor', `${report.actor}, incarnation ${report.incarnation}, software ${report.software}`],
      [
        'died',
        `${report.time}, after ${formatDuration(report.lived_ms)}, silent for ${formatDuration(report.silent_ms)}`,
      ],
      ['reason', `${reason.code}: ${reason.message}`],
      ...data,
      ['decision', report.decision],
      ['blamed', report.blamed ?? '-'],
      ['CPU', formatDuration(report.cpu_s * 1_000)],
      ['memory', memoryText(memory)],
      ['file', path],
    ]),
    ...messageLines(report),
    ...(report.stack === '' ? [] : ['stack', ...report.stack.split('\n').map((line) => `  ${line.trim()}`)]),
  ];
}

function memoryText(memory: CrashReport['memory']): string {
  const heap = `heap ${formatMegabytes(memory.heap_bytes)} of ${formatMegabytes(memory.heap_limit_bytes)}`;
  return `${heap}, external ${formatMegabytes(memory.external_bytes)}, process ${formatMegabytes(memory.process_rss_bytes)}`;
}

function messageLines({ messages }: CrashReport): string[] {
  if (messages.length === 0) return [];
  const rows = messages.map(({ at, from, message, inHand }) => ['', at, from, message, inHand ? 'in progress' : '']);
  return ['last messages, newest last', ...formatColumns(rows)];
}

export function formatDeadLetterList(letters: readonly StoredEntry<DeadLetter>[]): string[] {
  if (letters.length === 0) return ['no dead letters'];
  const rows = letters.map(({ id, content: { time, actor, from, message, deaths } }) => [
    time,
    actor,
    from,
    message,
    deaths.map(({ code }) => code).join(' '),
    id,
  ]);
  const head = ['time', 'actor', 'from', 'message', 'deaths', 'id'];
  return formatColumns([head, ...rows]);
}

export function formatDeadLetter({ path, content: letter }: StoredEntry<DeadLetter>): string[] {
  return [
    ...fields([
      ['id', letter.id],
      ['message', `${letter.message}, from ${letter.from} to ${letter.actor}`],
      ['quarantined', letter.time],
      ...letter.deaths.map(({ time, code }, index) => [index === 0 ? 'deaths' : '', `${time}  ${code}`] as const),
      ['file', path],
    ]),
    'body',
    ...bodyText(letter)
      .split('\n')
      .map((line) => `  ${line}`),
  ];
}

function bodyText({ text, body }: DeadLetter): string {
  if (text === null && body === null) return 'not kept';
  const whole = text ?? `base64 of msgpack: ${body}`;
  if (whole.length <= MAX_BODY_CHARACTERS) return whole;
  return `${whole.slice(0, MAX_BODY_CHARACTERS)}\n… ${whole.length} characters in total: use --json to print them all`;
}

function fields(rows: readonly (readonly [string, string])[]): string[] {
  return rows.map(([name, value]) => `${name.padEnd(9)}  ${value}`);
}
