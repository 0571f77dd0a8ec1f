import { Command, Option } from 'commander';
import { versionWithCommit } from '../runtime/io/process/version.ts';
import { beginOutput, usageText } from './terminal/terminal.ts';

/** Flags that need no command to be loaded. */
const VERSION = ['-V', '--version'];

/** In the order of the help text. */
const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  init: async () => (await import('./commands/init/command.ts')).initCommand(),
  genesis: async () => (await import('./commands/genesis/command.ts')).genesisCommand(),
  config: async () => (await import('./commands/config/command.ts')).configCommand(),
  start: async () => (await import('./commands/start/command.ts')).startCommand(),
  status: async () => (await import('./commands/status/command.ts')).statusCommand(),
  db: async () => (await import('./commands/db/command.ts')).dbCommand(),
  rollback: async () => (await import('./commands/rollback/command.ts')).rollbackCommand(),
  snapshot: async () => (await import('./commands/snapshot/command.ts')).snapshotCommand(),
  localnet: async () => (await import('./commands/localnet/command.ts')).localnetCommand(),
  kubernetes: async () => (await import('./commands/kubernetes/command.ts')).kubernetesCommand(),
  actor: async () => (await import('./commands/actor/command.ts')).actorCommand(),
  peer: async () => (await import('./commands/peer/command.ts')).peerCommand(),
  signer: async () => (await import('./commands/signer/command.ts')).signerCommand(),
  keys: async () => (await import('./commands/keys/command.ts')).keysCommand(),
  account: async () => (await import('./commands/account/command.ts')).accountCommand(),
  group: async () => (await import('./commands/group/command.ts')).groupCommand(),
  tx: async () => (await import('./commands/tx/command.ts')).txCommand(),
  validator: async () => (await import('./commands/staking/command.ts')).validatorCommand(),
  stake: async () => (await import('./commands/stake/command.ts')).stakeCommand(),
  application: async () => (await import('./commands/staking/command.ts')).applicationCommand(),
  servicer: async () => (await import('./commands/staking/command.ts')).servicerCommand(),
  gateway: async () => (await import('./commands/gateway/command.ts')).gatewayCommand(),
  fisherman: async () => (await import('./commands/fisherman/command.ts')).fishermanCommand(),
  service: async () => (await import('./commands/service/command.ts')).serviceCommand(),
  governance: async () => (await import('./commands/governance/command.ts')).governanceCommand(),
  referendum: async () => (await import('./commands/referendum/command.ts')).referendumCommand(),
  session: async () => (await import('./commands/session/command.ts')).sessionCommand(),
  relay: async () => (await import('./commands/relay/command.ts')).relayCommand(),
  ibc: async () => (await import('./commands/ibc/command.ts')).ibcCommand(),
  query: async () => (await import('./commands/query/command.ts')).queryCommand(),
  verify: async () => (await import('./commands/verify/command.ts')).verifyCommand(),
  trace: async () => (await import('./commands/trace/command.ts')).traceCommand(),
  debug: async () => (await import('./commands/debug/command.ts')).debugCommand(),
  byron: async () => (await import('./commands/byron/command.ts')).byronCommand(),
};

/**
 * Builds the command tree. It is used both to run commands and to generate the CLI reference.
 * @param asked the first argument; if it names a command, only that command is loaded
 */
export async function program(asked = ''): Promise<Command> {
  const potoroo = new Command('potoroo')
    .description('A blockchain node that restarts its own modules')
    .version(versionWithCommit())
    .exitOverride()
    .configureOutput({ outputError: (text, write) => write(usageText(text)) })
    .showHelpAfterError('(run with --help for usage)')
    .addHelpText(
      'after',
      `
Examples:
  $ potoroo localnet                                     run four validators on this machine
  $ potoroo init --join https://rpc.example.org …        create a node home, then: potoroo start
  $ potoroo query height                                 query it; --node or --home selects another node

Exit codes: 0 success, 1 failure, 2 usage error. Every error message begins with a stable code.
`,
    );
  const names = Object.hasOwn(COMMANDS, asked) ? [asked] : VERSION.includes(asked) ? [] : Object.keys(COMMANDS);
  const commands = await Promise.all(names.map((name) => COMMANDS[name]!()));
  for (const command of commands) potoroo.addCommand(command);
  inheritAll(potoroo);
  addFieldOptions(potoroo);
  potoroo.hook('preAction', (_, command) => beginOutput(command.optsWithGlobals<{ field?: string }>().field));
  return potoroo;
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
