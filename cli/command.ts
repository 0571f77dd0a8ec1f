import { Command as BaseCommand, type ErrorOptions } from 'commander';

const SPLIT_AMOUNT = /(?:^| )(?:(\d[\d,]*(?:\.\d+)?) )?(u?pokt)(?: |$)/i;
/** The token's name is not known yet, so any last word after a number may be it. */
const SPLIT_LAST_AMOUNT = / (\d[\d,]*(?:\.\d+)?) ([a-z]{3,9})$/i;

/** A command with the options and help sections that most commands share. */
export class Command extends BaseCommand {
  readonly #hints = new Map<string, string>();

  override error(message: string, options?: ErrorOptions): never {
    // Commander would list the arguments, which may be a recovery phrase or a password in the wrong place.
    const text = options?.code === 'commander.excessArguments' ? message.replace(/(but got \d+): .*/s, '$1.') : message;
    return super.error(text + this.#suggestFix(options?.code), options);
  }

  #suggestFix(code: string | undefined): string {
    if (code === 'commander.unknownCommand') return this.#hints.get(this.args[0]!) ?? '';
    if (code !== 'commander.excessArguments') return '';
    // A space before a unit makes it an argument of its own. The number is not among them if an option took it.
    const line = this.args.join(' ');
    const endsInAmount = this.registeredArguments.at(-1)?.name() === 'amount';
    const split = SPLIT_AMOUNT.exec(line) ?? (endsInAmount && SPLIT_LAST_AMOUNT.exec(line));
    if (split) return ` Write an amount without a space, as in ${split[1] ?? 5}${split[2]!.toLowerCase()}`;
    const takesName = this.options.some(({ long }) => long === '--name');
    return takesName ? ' Give a name as --name NAME, in quotes if it has spaces' : '';
  }

  /** Says what to run instead of a subcommand that other programs have. */
  insteadOf(word: string, advice: string): this {
    this.#hints.set(word, `. ${advice}`);
    return this;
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
