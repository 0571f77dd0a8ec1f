import { CodedError } from '#runtime/errors.ts';
import {
  crashReportSchema,
  deadLetterSchema,
  readRecord,
  readRecords,
  type StoredEntry,
} from '#runtime/supervision/records/files.ts';
import { type CommonFlags, resolveHome, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { formatCrashList, formatCrashReport, formatDeadLetter, formatDeadLetterList } from './format-records.ts';

interface ReportFlags extends CommonFlags {
  id?: string;
}

export function reportCommand(): Command {
  return withNode(new Command('report'))
    .description("List crash reports, or show an actor's newest one. The node may be stopped")
    .argument('[actor]', 'show the newest report of this actor')
    .option('--id <file>', 'show the report with this id')
    .jsonOption()
    .examples(
      'potoroo actor report --node 1                list all reports, newest first',
      'potoroo actor report consensus --node 1      show the newest report of consensus',
    )
    .action(showReports);
}

function showReports(actor: string | undefined, flags: ReportFlags): void {
  const { crashes } = resolveHome(flags);
  if (flags.id !== undefined) {
    show(readRecord(crashes, flags.id, crashReportSchema), formatCrashReport, flags);
    return;
  }
  const records = readable(crashes, crashReportSchema);
  if (actor !== undefined) {
    const newest = records.find(({ content }) => content.actor === actor);
    if (newest === undefined) throw new CodedError('REPORT_MISSING', `${crashes} has no report of ${actor}`);
    show(newest, formatCrashReport, flags);
  } else if (flags.json) {
    printJson(
      records.map(({ id, content: { time, incarnation, reason, decision, actor: name } }) => {
        return { id, time, actor: name, incarnation, code: reason.code, message: reason.message, decision };
      }),
    );
  } else print(formatCrashList(records));
}

export function deadLettersCommand(): Command {
  return withNode(new Command('dead-letters'))
    .description('List requests that were quarantined for crashing an actor twice, or show one with its body')
    .argument('[id]', 'show the dead letter with this id')
    .jsonOption()
    .examples('potoroo actor dead-letters --node 1')
    .action((id: string | undefined, flags: CommonFlags) => {
      const { deadLetters } = resolveHome(flags);
      if (id !== undefined) return show(readRecord(deadLetters, id, deadLetterSchema), formatDeadLetter, flags);
      const letters = readable(deadLetters, deadLetterSchema);
      if (!flags.json) print(formatDeadLetterList(letters));
      else printJson(letters.map(({ id, content: { body: _body, text: _text, ...rest } }) => ({ ...rest, id })));
    });
}

/** Returns the readable records and reports the others. */
function readable<T extends { time: string }>(
  directory: string,
  schema: Parameters<typeof readRecords<T>>[1],
): StoredEntry<T>[] {
  const { records, broken } = readRecords(directory, schema);
  for (const { code, message } of broken) note(`warning ${code}: ${message}`);
  return records;
}

function show<T extends object>(
  entry: StoredEntry<T>,
  format: (entry: StoredEntry<T>) => string[],
  { json }: CommonFlags,
): void {
  if (json) printJson({ ...entry.content, id: entry.id });
  else print(format(entry));
}
