import { Command as BaseCommand, type ErrorOptions } from 'commander';

const SPLIT_AMOUNT = /(?:^| )(?:(\d[\d,]*(?:\.\d+)?) )?(u?pokt)(?: |$)/i;
/** The token's name is not known yet, so any last word after a number may be it. */
const SPLIT_LAST_AMOUNT = / (\d[\d,]*(?:\.\d+)?) ([a-z]{3,9})$/i;

/** A command with the options and help sections that most commands share. */
export class Command extends BaseCommand {
  /** A space before a unit makes it an argument of its own. The number is not among them if an option took it. */
  override error(message: string, options?: ErrorOptions): never {
    const line = this.args.join(' ');
    const endsInAmount = this.registeredArguments.at(-1)?.name() === 'amount';
    const split =
      options?.code === 'commander.excessArguments' &&
      (SPLIT_AMOUNT.exec(line) ?? (endsInAmount && SPLIT_LAST_AMOUNT.exec(line)));
    const fix = split ? ` Write an amount without a space, as in ${split[1] ?? 5}${split[2]!.toLowerCase()}` : '';
    return super.error(message + fix, options);
  }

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
