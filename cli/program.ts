import { Command, CommanderError, Help, Option, type OutputConfiguration } from 'commander';
import { versionWithCommit } from '#runtime/io/process/version.ts';
import { forStream } from '#runtime/logging/journal.ts';
import { groupOptions, HELP } from './help.ts';
import { beginOutput, usageText } from './terminal/terminal.ts';

/** Flags that need no command to be loaded. */
const VERSION = ['-V', '--version'];

type Loaders = Readonly<Record<string, () => Promise<Command>>>;

/** A command's row in the overview, which lists all commands. */
interface Outline {
  /** The name and the arguments. */
  readonly term: string;
  readonly description: string;
}

/** By command name. The build records them, so that the overview and a mistyped name need no command to be loaded. */
export type Outlines = Readonly<Record<string, Outline>>;

/** By heading, in the order of the help text. */
const COMMANDS: Readonly<Record<string, Loaders>> = {
  'Hold and use tokens:': {
    network: async () => (await import('./commands/network/command.ts')).networkCommand(),
    keys: async () => (await import('./commands/keys/command.ts')).keysCommand(),
    account: async () => (await import('./commands/account/command.ts')).accountCommand(),
    stake: async () => (await import('./commands/stake/command.ts')).stakeCommand(),
    referendum: async () => (await import('./commands/referendum/command.ts')).referendumCommand(),
    group: async () => (await import('./commands/group/command.ts')).groupCommand(),
    tx: async () => (await import('./commands/tx/command.ts')).txCommand(),
    ibc: async () => (await import('./commands/ibc/command.ts')).ibcCommand(),
  },
  'Read the chain:': {
    query: async () => (await import('./commands/query/command.ts')).queryCommand(),
    verify: async () => (await import('./commands/verify/command.ts')).verifyCommand(),
  },
  'Start and govern a network:': {
    localnet: async () => (await import('./commands/localnet/command.ts')).localnetCommand(),
    bench: async () => (await import('./commands/bench/command.ts')).benchCommand(),
    genesis: async () => (await import('./commands/genesis/command.ts')).genesisCommand(),
    governance: async () => (await import('./commands/governance/command.ts')).governanceCommand(),
  },
  'Run a node:': {
    init: async () => (await import('./commands/init/command.ts')).initCommand(),
    config: async () => (await import('./commands/config/command.ts')).configCommand(),
    start: async () => (await import('./commands/start/command.ts')).startCommand(),
    status: async () => (await import('./commands/status/command.ts')).statusCommand(),
    validator: async () => (await import('./commands/staking/command.ts')).validatorCommand(),
    signer: async () => (await import('./commands/signer/command.ts')).signerCommand(),
    peer: async () => (await import('./commands/peer/command.ts')).peerCommand(),
    db: async () => (await import('./commands/db/command.ts')).dbCommand(),
    snapshot: async () => (await import('./commands/snapshot/command.ts')).snapshotCommand(),
    rollback: async () => (await import('./commands/rollback/command.ts')).rollbackCommand(),
    kubernetes: async () => (await import('./commands/kubernetes/command.ts')).kubernetesCommand(),
  },
  'Call and serve relays:': {
    application: async () => (await import('./commands/staking/command.ts')).applicationCommand(),
    gateway: async () => (await import('./commands/gateway/command.ts')).gatewayCommand(),
    servicer: async () => (await import('./commands/staking/command.ts')).servicerCommand(),
    fisherman: async () => (await import('./commands/fisherman/command.ts')).fishermanCommand(),
    service: async () => (await import('./commands/service/command.ts')).serviceCommand(),
    session: async () => (await import('./commands/session/command.ts')).sessionCommand(),
    relay: async () => (await import('./commands/relay/command.ts')).relayCommand(),
  },
  'Look inside a node:': {
    actor: async () => (await import('./commands/actor/command.ts')).actorCommand(),
    trace: async () => (await import('./commands/trace/command.ts')).traceCommand(),
    debug: async () => (await import('./commands/debug/command.ts')).debugCommand(),
  },
  'Other:': {
    byron: async () => (await import('./commands/byron/command.ts')).byronCommand(),
    version: async () => (await import('./commands/version/command.ts')).versionCommand(),
  },
};

/**
 * Builds the command tree. It is used both to run commands and to generate the CLI reference.
 * @param asked if it names a command, only that command is loaded
 * @param outlines take the place of all commands if none is named
 */
export async function program(asked = '', output: OutputConfiguration = {}, outlines?: Outlines): Promise<Command> {
  const potoroo = new Command('potoroo')
    .description('A blockchain node that restarts its own modules')
    .version(versionWithCommit())
    .configureHelp(HELP)
    .exitOverride()
    .configureOutput({ ...output, outputError: (text, write) => write(usageText(text)) })
    .showHelpAfterError('(run with --help for usage)')
    .addHelpText(
      'after',
      `
Examples:
  $ potoroo localnet                                     run four validators on this machine
  $ potoroo account send alice bob 1.5pokt --wait        pay on that network, from another terminal
  $ potoroo init --join https://rpc.example.org …        create a node home, then: potoroo start
  $ potoroo query height                                 query it; --node or --home selects another node

An amount needs its unit, as in 1.5pokt or 1000upokt. An address is Bech32, hex, or the name of a key.
Exit codes: 0 success, 1 failure, 2 usage error. Every error message begins with a stable code.
`,
    );
  const all = Object.entries(COMMANDS).flatMap(([heading, loaders]) =>
    Object.entries(loaders).map(([name, load]) => ({ heading, name, load })),
  );
  const named = all.filter(({ name }) => name === asked);
  const needed = named.length > 0 || VERSION.includes(asked) ? named : all;
  const outlined = named.length > 0 ? undefined : outlines;
  const commands = await Promise.all(
    needed.map(async ({ heading, name, load }) =>
      (outlined ? new Command(name).description(outlined[name]!.description) : await load()).helpGroup(heading),
    ),
  );
  if (outlined) potoroo.configureHelp({ ...HELP, subcommandTerm: (one) => outlined[one.name()]?.term ?? termOf(one) });
  for (const command of commands) potoroo.addCommand(command);
  inheritAll(potoroo);
  addFieldOptions(potoroo);
  groupOptions(potoroo);
  // Last, because the subcommands would inherit its heading.
  potoroo.commandsGroup('Other:').helpCommand('help [command]', 'Show the help of a command');
  potoroo.hook('preAction', (_, command) => beginOutput(command.optsWithGlobals<{ field?: string }>().field));
  return potoroo;
}

function termOf(command: Command): string {
  return new Help().subcommandTerm(command);
}

/** Loads every command, and returns its outline. */
export async function readOutlines(): Promise<Outlines> {
  const { commands } = await program();
  return Object.fromEntries(commands.map((one) => [one.name(), { term: termOf(one), description: one.description() }]));
}

/** The word that selects the command to run or to explain. */
function findAsked(args: readonly string[]): string | undefined {
  const [first, second] = args.filter((word) => word !== '--');
  return first === 'help' ? second : first;
}

/** Runs a command line. Help is held back until the name of the token is known. Commander throws after any output. */
export async function runProgram(args: readonly string[], outlines?: Outlines): Promise<void> {
  const held = { stdout: '', stderr: '' };
  const hold = (stream: keyof typeof held) => (text: string) => {
    held[stream] += text;
  };
  const potoroo = await program(findAsked(args), { writeOut: hold('stdout'), writeErr: hold('stderr') }, outlines);
  try {
    await potoroo.parseAsync(args, { from: 'user' });
  } catch (error) {
    const isHelp = error instanceof CommanderError && error.code.startsWith('commander.help');
    for (const stream of ['stdout', 'stderr'] as const) {
      let text = held[stream];
      if (isHelp && /pokt/i.test(text))
        text = await (await import('./client/network/help-text.ts')).withNetworkUnits(text, args);
      if (text !== '') process[stream].write(forStream(stream, stream === 'stderr' ? 'error' : 'info', text));
    }
    throw error;
  }
}

/** Every command that has `--json` also gets `--field`. */
function addFieldOptions(command: Command): void {
  if (command.options.some(({ long }) => long === '--json')) {
    const description = 'print only this field of the JSON output; use a.b.0 for a nested field';
    command.addOption(new Option('--field <name>', description).implies({ json: true }));
  }
  command.commands.forEach(addFieldOptions);
}

/** Subcommands that are built separately do not inherit the error handling by themselves. */
function inheritAll(command: Command): void {
  for (const inner of command.commands) {
    inner.copyInheritedSettings(command);
    inheritAll(inner);
  }
}
