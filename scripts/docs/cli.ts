import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command } from 'commander';
import { GENERATED } from './modules.ts';

/** The help width is fixed, so that the output does not depend on the terminal. */
const COLUMNS = 100;

/** Generates the help of every command. Returns null if the CLI is not built. */
export async function cliReference(built: string): Promise<string | null> {
  const path = join(built, 'cli', 'program.js');
  if (!existsSync(path)) return null;
  const { program } = (await import(pathToFileURL(path).href)) as { program: () => Promise<Command> };
  const sections = commands(await program(), '').map(
    ({ title, help }) => `## ${title}\n\n\`\`\`\n${help.trimEnd()}\n\`\`\`\n`,
  );
  return `${GENERATED}# Command line

${sections.join('\n')}`;
}

function commands(command: Command, parent: string): { title: string; help: string }[] {
  const title = `${parent} ${command.name()}`.trim();
  return [{ title, help: helpOf(command) }, ...command.commands.flatMap((one) => commands(one, title))];
}

/** Captures the full help. Text from `addHelpText` is only written, never returned. */
function helpOf(command: Command): string {
  let text = '';
  const writeOut = (part: string): void => {
    text += part;
  };
  command.configureOutput({ writeOut, getOutHelpWidth: () => COLUMNS, getOutHasColors: () => false });
  command.outputHelp();
  return text;
}
