import type { Command } from 'commander';
import { program } from '../../cli/program.ts';
import { GENERATED } from './modules.ts';

/** The help width is fixed, so that the output does not depend on the terminal. */
const COLUMNS = 100;

/** Generates the help of every command. */
export async function cliReference(): Promise<string> {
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
