import { Command as BaseCommand } from 'commander';

/** A command with the options and help sections that most commands share. */
export class Command extends BaseCommand {
  /** Adds `--json`. `program.ts` then adds `--field`. */
  jsonOption(description = 'print JSON'): this {
    return this.option('--json', description, false);
  }

  /** Adds text to the help, between the options and the examples. */
  notes(text: string): this {
    return this.addHelpText('after', `\n${text.trim()}`);
  }

  /** Adds command lines to the end of the help. */
  examples(...lines: string[]): this {
    const heading = lines.length === 1 ? 'Example:' : 'Examples:';
    return this.addHelpText('after', `\n${heading}\n${lines.map((line) => `  $ ${line}\n`).join('')}`);
  }
}
