import { sendCommand } from '#local-network/byron/control.ts';
import { localnetLayout } from '#local-network/files.ts';
import { Command } from '../../command.ts';
import { SCRIPT } from '../../script.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { print, printJson } from '../../terminal/terminal.ts';

const MAX_NODES = 32;
const MAX_PAYMENTS = 8;
const DIRECTORY = 'byron-localnet';

interface Flags {
  nodes?: number;
  k?: number;
  slotMs?: number;
  slots?: number;
  payments: number;
  line: boolean;
  dir: string;
  json: boolean;
}

export function localnetCommand(): Command {
  return new Command('localnet')
    .description('Run a private Byron network on this machine')
    .option('--nodes <n>', 'number of nodes, for a new network (default: 3)', wholeNumber(1, MAX_NODES))
    .option(
      '--k <n>',
      'security parameter: the maximum rollback in blocks; an epoch has 10k slots (default: 10)',
      wholeNumber(5, 2_160),
    )
    .option('--slot-ms <n>', 'slot length in milliseconds (default: 1000)', wholeNumber(200, 60_000))
    .option('--slots <n>', 'stop after this many slots and check the result', wholeNumber(1, 1e9))
    .option('--payments <n>', 'transfers per slot', wholeNumber(0, MAX_PAYMENTS), 1)
    .option('--line', 'connect the nodes in a line, so that transactions and blocks pass through all of them', false)
    .option('--dir <directory>', 'network directory, created on first use', DIRECTORY)
    .jsonOption('print a JSON summary at the end and send all other output to standard error')
    .notes(`
With --slots, the exit code is 0 only if all nodes have the same chain, each block was forged by its slot leader, and every transfer
is in a block.
`)
    .examples(
      'potoroo byron localnet',
      'potoroo byron localnet --nodes 7 --slots 500 --json',
      'potoroo byron localnet pay 1 2 5000000',
      'potoroo byron localnet node kill 2',
    )
    .action(async ({ dir: directory, slotMs, line: isLine, nodes, k, slots, payments, json }: Flags) => {
      const { runByronLocalnet } = await import('./localnet/run.ts');
      const plan = { nodes, k, slotMs, isLine };
      process.exitCode = await runByronLocalnet({ ...plan, directory, slots, payments, json, script: SCRIPT });
    })
    .addCommand(payCommand())
    .addCommand(nodeCommand());
}

function payCommand(): Command {
  return new Command('pay')
    .description('Sign and submit a transfer between two accounts of the running network')
    .argument('<from>', "sender's account number, starting at 1", wholeNumber(1, 1_000))
    .argument('<to>', "recipient's account number", wholeNumber(1, 1_000))
    .argument('<lovelace>', 'amount', wholeNumber(1, 1e15))
    .option('--node <n>', 'node to submit the transaction to', wholeNumber(1, MAX_NODES), 1)
    .option('--dir <directory>', 'network directory', DIRECTORY)
    .jsonOption()
    .examples('potoroo byron localnet pay 1 2 5000000 --node 3')
    .action(async (from: number, to: number, lovelace: number, _flags: unknown, self: Command) => {
      const { node, dir, json } = self.optsWithGlobals() as { node: number; dir: string; json: boolean };
      const request = { action: 'pay' as const, node, from, to, lovelace: lovelace.toString() };
      const transaction = await sendCommand(localnetLayout(dir), request);
      if (json) printJson({ transaction });
      else print(`transaction ${transaction} is in the mempool of node ${node}`);
    });
}

function nodeCommand(): Command {
  const command = new Command('node')
    .description('Stop, kill or start one node of the running network')
    .examples('potoroo byron localnet node kill 2');
  const actions = [
    ['stop', 'Shut down a node gracefully and leave it stopped', 'stopped'],
    ['kill', 'Kill a node with SIGKILL and leave it stopped', 'killed'],
    ['start', 'Start a stopped node and wait until it is up', 'started'],
  ] as const;
  for (const [action, description, done] of actions) {
    const inner = new Command(action)
      .description(description)
      .argument('<number>', 'node number, starting at 1', wholeNumber(1, MAX_NODES))
      .option('--dir <directory>', 'network directory', DIRECTORY)
      .jsonOption()
      .examples(`potoroo byron localnet node ${action} 2`)
      .action(async (node: number, _flags: unknown, self: Command) => {
        // `localnet` has the same two options, and consumes those that precede the subcommand.
        const { dir, json } = self.optsWithGlobals() as { dir: string; json: boolean };
        await sendCommand(localnetLayout(dir), { action, node });
        if (json) printJson({ node, [done]: true });
        else print(`node ${node} ${done}`);
      });
    command.addCommand(inner);
  }
  return command;
}
