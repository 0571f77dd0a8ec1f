import type { Command, Option } from 'commander';
import { HELP } from '#cli/help.ts';
import { program } from '#cli/program.ts';
import { OPTION_SETS, optionSetsOf } from '#cli/shared-options.ts';
import { GENERATED } from './modules.ts';

/** The help width is fixed, so that the output does not depend on the terminal. */
const COLUMNS = 100;

/** What the index says about a key. */
const PLAIN_KEY = /^key (?:that signs and pays: )?name, address, or path of a key file$/;

const CONVENTIONS = `- **\`<key>\` and \`<from>\`** are the key that signs and pays: its name, its address, or the path of its file.
- **Amounts** need their unit: \`1.5pokt\` or \`1000upokt\`. A printed amount such as \`"15,000.5 POKT"\` works too. \`1.500pokt\` and \`1,500pokt\` are refused as ambiguous: write \`1500pokt\` or \`1.5pokt\`. An IBC voucher takes a bare number of its smallest unit. Nothing is rounded.
- **Addresses** are Bech32, 40 hex digits, or the name of a key. A local network's \`alice\` and \`bob\` exist only on that network.
- **The node** is that of the default home. Without one, it is the local network that runs in \`./localnet\`, else \`http://127.0.0.1:50832\`.
- **Output** for people shows Bech32 and POKT. Scripts should use \`--json\` or \`--field\`, which give hex and uPOKT. Notes and warnings go to standard error.
- **Dates** of future heights are estimates, from the usual pace of the last 100,000 blocks. Beyond two hours they are rounded to the hour, and beyond a day they have no time. A command that asks no node shows none.
- **A [hazard](hazards.md)** stops a command before it signs, such as a mistyped address or a transaction that would fail. A terminal asks, and a script needs the \`--allow\` options that the error names.
- **Exit codes** are 0 for success, 1 for a failure and 2 for a usage error. Every error begins with a [stable code](errors.md).`;

/** Generates the index, and a page for each top-level command. @returns the pages by their path in the repository */
export async function cliReference(): Promise<Record<string, string>> {
  const potoroo = await program();
  const shared = findSharedOptions(withDescendants(potoroo));
  const pages = potoroo.commands.map((top) => {
    const sections = withDescendants(top).map((one) => sectionOf(one, one === top ? '#' : '##', shared));
    return [`docs/reference/cli/${top.name()}.md`, GENERATED + sections.join('\n')];
  });
  return { 'docs/reference/cli.md': indexOf(potoroo, shared), ...Object.fromEntries(pages) };
}

export function withDescendants(command: Command): Command[] {
  return [command, ...command.commands.flatMap(withDescendants)];
}

export function titleOf(command: Command): string {
  return command.parent ? `${titleOf(command.parent)} ${command.name()}` : command.name();
}

/** Each shared option with its most common description, by its flag. */
function findSharedOptions(commands: readonly Command[]): Map<string, Option> {
  const options = commands.flatMap((command) => command.options);
  const commonest = (flag: string): Option => {
    const variants = options.filter(({ long }) => long === flag);
    const uses = (option: Option): number => variants.filter((one) => one.description === option.description).length;
    return variants.reduce((best, one) => (uses(one) > uses(best) ? one : best));
  };
  return new Map(OPTION_SETS.flatMap(({ flags }) => flags).map((flag) => [flag, commonest(flag)]));
}

function indexOf(potoroo: Command, shared: ReadonlyMap<string, Option>): string {
  const groups = [...new Set(potoroo.commands.map((one) => one.helpGroup()))].map((heading) => {
    const items = potoroo.commands
      .filter((one) => one.helpGroup() === heading)
      .map((one) => `- [\`${one.name()}\`](cli/${one.name()}.md): ${one.description()}`);
    return `## ${heading.replace(/:$/, '')}\n\n${items.join('\n')}`;
  });
  const help = potoroo.createHelp();
  const table = (options: readonly Option[]): string =>
    [
      '| Option | Meaning |',
      '| --- | --- |',
      ...options.map((one) => `| \`${one.flags}\` | ${help.optionDescription(one).replace(/<\w+>/g, '`$&`')} |`),
    ].join('\n');
  const sets = OPTION_SETS.map(({ name, flags }) => `### ${name}\n\n${table(flags.map((flag) => shared.get(flag)!))}`);
  const introduction =
    'Each command names the sets that it takes, and repeats an option only if it means something else there. Every command takes these:';
  const parts = [
    '# Command line',
    CONVENTIONS,
    ...groups,
    '## Shared options',
    introduction,
    table(help.visibleOptions(potoroo)),
    ...sets,
  ];
  return `${GENERATED}${parts.join('\n\n')}\n`;
}

/** The help of a command, without its shared options and without the subcommands, which follow it. */
function sectionOf(command: Command, level: string, shared: ReadonlyMap<string, Option>): string {
  const visible = command.options.filter(({ hidden }) => !hidden);
  const isUsual = ({ long = '', description }: Option): boolean => shared.get(long)?.description === description;
  const sets = optionSetsOf(command).filter(({ flags }) => {
    const members = visible.filter(({ long = '' }) => flags.includes(long));
    return members.length === flags.length && members.some(isUsual);
  });
  const isShared = (option: Option): boolean =>
    isUsual(option) && sets.some(({ flags }) => flags.includes(option.long!));
  const own = visible.filter((option) => !isShared(option)).map((option) => option.helpGroup('Options:'));
  const explained = command.registeredArguments.filter(({ description }) => !PLAIN_KEY.test(description));
  command.configureHelp({
    ...HELP,
    visibleArguments: () => explained,
    visibleOptions: () => own,
    visibleCommands: () => [],
  });
  const links = sets.map(({ name }) => `[${name}](../cli.md#${name})`);
  const inner = command.commands.map((one) => `[${one.name()}](#${titleOf(one).replaceAll(' ', '-')})`);
  const lists = Object.entries({ 'Shared options': links, Commands: inner })
    .filter(([, items]) => items.length > 0)
    .map(([label, items]) => `\n${label}: ${items.join(', ')}.\n`);
  // The examples of a mere group of commands repeat those of its members.
  const isGroup = command.commands.length > 0 && visible.length === 0;
  const help = isGroup ? helpOf(command).replace(/\nExamples?:\n(?: .*\n)*/, '') : helpOf(command);
  return `${level} ${titleOf(command)}\n\n\`\`\`\n${help.trimEnd()}\n\`\`\`\n${lists.join('')}`;
}

/** Captures the full help. Text from `addHelpText` is only written, never returned. */
export function helpOf(command: Command): string {
  let text = '';
  const writeOut = (part: string): void => {
    text += part;
  };
  command.configureOutput({ writeOut, getOutHelpWidth: () => COLUMNS, getOutHasColors: () => false });
  command.outputHelp();
  return text;
}
