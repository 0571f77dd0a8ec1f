import { InvalidArgumentError, Option } from 'commander';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { localnetLayout, readStatus } from '#local-network/files.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { type CommonFlags, resolveNodeUrl, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { explainNone, fetchBroadcasts, formatBroadcasts } from './broadcasts.ts';
import { dumpCommand } from './dump/command.ts';
import { chooseMessage, formatJoined, joinBroadcast, listMessages } from './join.ts';
import { formatPlan, planExample } from './plan.ts';
import { profileCommand } from './profile/command.ts';
import { tracingCommand } from './tracing-command.ts';

const DEFAULT_ID = '0'.repeat(64);

interface BroadcastFlags {
  dir: string;
  height?: number;
  id?: string;
  json: boolean;
}

export function debugCommand(): Command {
  return new Command('debug')
    .description('Look inside a running node: profiles, traces, broadcasts, and an archive for a bug report')
    .examples('potoroo debug profile utility', 'potoroo debug dump', 'potoroo debug tree --validators 27')
    .addCommand(profileCommand())
    .addCommand(tracingCommand())
    .addCommand(dumpCommand())
    .addCommand(treeCommand())
    .addCommand(broadcastsCommand())
    .addCommand(broadcastCommand());
}

function treeCommand(): Command {
  return new Command('tree')
    .description('Print the broadcast tree for a number of validators. Needs no node')
    .requiredOption('--validators <n>', 'number of validators, including the author', wholeNumber(1, MAX_VALIDATORS))
    .option('--id <hex>', 'message id, which shuffles the validators; zeros are appended up to 64 digits', parseId)
    .jsonOption()
    .examples('potoroo debug tree --validators 27', 'potoroo debug tree --validators 100 --id 5eed --json')
    .action(({ validators, id = DEFAULT_ID, json }: { validators: number; id?: string; json: boolean }) => {
      const plan = planExample(validators, id.padEnd(DEFAULT_ID.length, '0'));
      if (json) printJson(plan);
      else print(formatPlan(plan));
    });
}

function broadcastsCommand(): Command {
  return withNode(new Command('broadcasts'))
    .description("List a node's last 64 tree broadcasts: who delivered each, when, and with how many copies")
    .jsonOption()
    .examples('potoroo debug broadcasts --node 2', 'potoroo debug broadcasts --home ./node --json')
    .action(async (flags: CommonFlags) => {
      const answer = await fetchBroadcasts(resolveNodeUrl(flags));
      if (flags.json) printJson(answer);
      else print(formatBroadcasts(answer));
    });
}

function broadcastCommand(): Command {
  return new Command('broadcast')
    .description('Draw one broadcast of a local network as a tree, from the records of all nodes, with repairs marked')
    .option('--dir <directory>', 'directory of the local network', 'localnet')
    .option('--height <height>', 'draw the proposal of this height (default: the last block)', wholeNumber(1, 1e15))
    .addOption(
      new Option('--id <hex>', 'draw the message whose id begins with this').argParser(parseId).conflicts('height'),
    )
    .jsonOption()
    .examples('potoroo debug broadcast', 'potoroo debug broadcast --dir ./tree --height 12 --json')
    .action(drawBroadcast);
}

/** @throws LOCALNET_MISSING, LOCALNET_NOT_RUNNING, BROADCAST_UNKNOWN */
async function drawBroadcast({ dir, height, id, json }: BroadcastFlags): Promise<void> {
  const { nodes, pid } = readStatus(localnetLayout(dir));
  const notRunning = new CodedError(
    'LOCALNET_NOT_RUNNING',
    `no node of the local network in ${dir} responds. Start it with \`potoroo localnet --dir ${shellWord(dir)} --tree always\``,
  );
  if (pid === null) throw notRunning;
  const answers = await Promise.all(
    nodes.map(({ number, rpc_url }) =>
      fetchBroadcasts(rpc_url).catch((error: unknown) => {
        note(`node ${number} is left out: ${toErrorRecord(error).message}`);
        return null;
      }),
    ),
  );
  const mode = answers.find((answer) => answer !== null)?.mode;
  if (mode === undefined) throw notRunning;
  const reports = nodes.map((node, index) => ({ ...node, broadcasts: answers[index]?.broadcasts ?? null }));
  const messages = listMessages(reports);
  const message =
    id === undefined ? chooseMessage(messages, height) : messages.findLast((one) => one.id.startsWith(id));
  if (message === undefined) {
    const heights = messages.map((one) => one.height);
    throw new CodedError(
      'BROADCAST_UNKNOWN',
      messages.length === 0
        ? `the nodes list no tree broadcast. ${explainNone(mode)}`
        : `the nodes list no such broadcast. They keep their last 64, now of heights ${Math.min(...heights)} to ${Math.max(...heights)}`,
    );
  }
  const joined = joinBroadcast(message, reports);
  if (json) printJson(joined);
  else print(formatJoined(joined));
}

function parseId(text: string): string {
  const id = normalizeHex(text);
  if (/^[0-9a-f]{1,64}$/.test(id)) return id;
  throw new InvalidArgumentError('Expected up to 64 hex digits.');
}
