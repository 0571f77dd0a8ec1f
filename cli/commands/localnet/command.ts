import { randomInt } from 'node:crypto';
import { InvalidArgumentError, Option } from 'commander';
import type { TreeMode } from '#actors/pocket/p2p/protocol.ts';
import { DEFAULT_TOKEN } from '#chain/encoding/token-name.ts';
import { CHAOS_MODES, type ChaosMode } from '#local-network/chaos/plan.ts';
import { type NodeCommand, sendNodeCommand } from '#local-network/control.ts';
import { isIbcLocalnet, localnetLayout } from '#local-network/files.ts';
import { parseDatabaseUrl } from '#runtime/io/postgres/url.ts';
import { tokenOption } from '../../client/amount.ts';
import { DEFAULT_REHEARSAL } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { SCRIPT } from '../../script.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { print, printJson, usageError } from '../../terminal/terminal.ts';
import { protocolVersionOption } from '../init/network-params.ts';
import { type ChaosChoice, runLocalnet } from './run.ts';

/** Each validator has its own process, threads and database; more than this is no longer a local network. */
const MAX_VALIDATORS = 32;
/** Each connects to every public validator, which admits 32 non-validators. Some slots stay free for new nodes. */
const MAX_FULL_NODES = 16;
/** Above the size of any local network, which reports its own range. */
const MAX_NODE_NUMBER = 99;
const MAX_TPS = 100_000;
const MAX_SEED = 999_999_999_999_999;
/** Random seeds are short, so that they are easy to retype. */
const RANDOM_SEEDS = 1_000_000;

interface Flags {
  validators?: number;
  fullNodes?: number;
  sentries?: boolean;
  blocks?: number;
  seconds?: number;
  load?: number | 'max';
  dir: string;
  databaseUrl?: string;
  genesis?: string;
  token?: string;
  rehearse?: string;
  protocolVersion?: string;
  service?: string[];
  relays: boolean;
  fisherman: boolean;
  sample?: string[];
  tree?: TreeMode;
  chaos?: ChaosMode;
  seed?: number;
  ibc: boolean;
  json: boolean;
}

export function localnetCommand(): Command {
  return new Command('localnet')
    .description('Run a network of validators on this machine, each in its own process')
    .option(
      '--validators <n>',
      'number of validators of a new network (default: 4, or 1 on each side with --ibc)',
      wholeNumber(1, MAX_VALIDATORS),
    )
    .option(
      '--full-nodes <n>',
      'number of full nodes of a new network, besides sentries (default: 0)',
      wholeNumber(0, MAX_FULL_NODES),
    )
    .option('--sentries', 'hide the last validator of a new network behind two sentry nodes')
    .option(
      '--blocks <n>',
      'stop and verify the chain after every node has committed this many more blocks',
      wholeNumber(1, 1e9),
    )
    .option('--seconds <n>', 'stop and verify the chain after this many seconds', wholeNumber(1, 1e6))
    .option(
      '--load <tps>',
      'send this many transactions per second, or "max"; to the full nodes, if there are any. Below 95 % of that rate, the run warns but exits with 0',
      loadRate,
    )
    .addOption(
      new Option(
        '--chaos <targets>',
        'kill actors, nodes or both, one at a time, and run until every kind of fault is covered',
      ).choices(CHAOS_MODES),
    )
    .option(
      '--seed <n>',
      'seed for --chaos; the same seed gives the same plan (default: random)',
      wholeNumber(0, MAX_SEED),
    )
    .option('--dir <directory>', 'directory of the network, created on first use', 'localnet')
    .option(
      '--database-url <url>',
      'PostgreSQL server for all nodes, with one schema per node (default: an embedded server per node)',
    )
    .option('--genesis <file>', 'JSON file with genesis entries that override the defaults of a new network')
    .addOption(
      new Option(
        '--rehearse <network>',
        'run the network file of a real network with throwaway keys, by default in ./rehearsal',
      )
        .conflicts(['validators', 'genesis', 'token', 'protocolVersion', 'service', 'sample', 'load', 'ibc'])
        .implies({ dir: DEFAULT_REHEARSAL }),
    )
    .addOption(tokenOption(`${DEFAULT_TOKEN} for a new network`))
    .addOption(protocolVersionOption())
    .option(
      '--service <id=url>',
      'backend of a service, such as an Ethereum node; repeat it for more services, or for failover',
      (text: string, before: string[] = []) => [...before, text],
    )
    .option('--sample <id...>', 'Ethereum services that the fisherman samples, besides the built-in one')
    .option('--no-fisherman', 'create a network without a fisherman, so that the only relays are yours')
    .option('--no-relays', 'create a network of validators only, without servicers or a gateway')
    .addOption(
      new Option('--tree <mode>', 'set p2p.tree on every node: when messages take the broadcast tree').choices([
        'auto',
        'always',
        'off',
      ]),
    )
    .option('--ibc', 'run two networks, in a/ and b/ of the directory, with an IBC channel and a relayer', false)
    .jsonOption('print one line of JSON at the end; everything else goes to standard error')
    .addHelpText(
      'after',
      `
Examples:
  $ potoroo localnet
  $ potoroo localnet --blocks 30 --load 200 --json
  $ potoroo localnet --blocks 60 --load 50 --chaos all --seed 7
  $ potoroo localnet --dir ./followed --full-nodes 2 --load 50
  $ potoroo localnet --dir ./public --full-nodes 2 --sentries
  $ echo '{"leader_election": "sortition", "vote_weight": "stake"}' > drawn.json
  $ potoroo localnet --dir ./drawn --genesis drawn.json
  $ potoroo localnet --rehearse network.yaml
  $ potoroo localnet node kill 2
  $ potoroo localnet --dir ./ethereum --service 0021=http://127.0.0.1:8545 --sample 0021
  $ potoroo localnet --ibc --dir ./localnet-ibc

The directory has a home for each node (node-1, …), funded keys (accounts/), the key that governs the network
(owner.json), and localnet.json with each node's process, URLs, log and psql command. Ports are picked at random,
and kept while they are free.

Periods are short: a session has 10 blocks, unstaking 20 and a referendum 60. A validator can miss 1000 blocks.
Validators take a commission of 10%, and the owner has delegated 1000 POKT to the first. The service 0001 is the
network's own HTTP API.

Each start rewrites the ports, peers and database settings in every node's config.json. Other settings
are preserved.

Each URL of a service gets its own servicer, and a ws:// URL is the WebSocket of the URL before it. A new
service with one URL has track_chain off. For a gateway that you leave running, use \`potoroo gateway local\`.

Nodes are numbered in this order: validators, sentries, full nodes. With --full-nodes 2 --sentries, nodes 1
to 3 are public validators, node 4 is a validator that connects only to its sentries 5 and 6, and nodes 7
and 8 are full nodes. Full nodes dial the public validators and the sentries. A network keeps its nodes
when it resumes.

With --ibc, the options apply to both networks, which have validators only. Select one in other commands
with --dir DIRECTORY/a or --dir DIRECTORY/b. --full-nodes, --sentries, --load, --chaos, --service and
--sample are not available.

The exit code is 0 only if all nodes have the same blocks and states, and no accepted transaction was lost.
`,
    )
    .action(async (flags: Flags) => {
      const { dir: directory, databaseUrl } = flags;
      // A URL may hold a password or an API key. The title replaces the arguments that `ps` shows.
      if (databaseUrl !== undefined || flags.service !== undefined) process.title = 'potoroo localnet';
      if (databaseUrl !== undefined) requireDatabaseUrl(databaseUrl);
      if (!flags.relays && flags.service !== undefined) {
        throw usageError('--service cannot be used with --no-relays');
      }
      // Imported lazily, because a single network does not need the relayer.
      const run = flags.ibc || isIbcLocalnet(directory) ? (await import('./ibc/run.ts')).runIbcLocalnet : runLocalnet;
      process.exitCode = await run({
        directory,
        validators: flags.validators,
        fullNodes: flags.fullNodes,
        sentries: flags.sentries,
        databaseUrl,
        genesis: flags.genesis,
        token: flags.token,
        protocolVersion: flags.protocolVersion === undefined ? undefined : Number(flags.protocolVersion),
        services: groupByService(flags.service ?? []),
        relays: flags.relays,
        fisherman: flags.fisherman,
        sampled: flags.sample,
        tree: flags.tree,
        sqlRows: true,
        blocks: flags.blocks,
        seconds: flags.seconds,
        load: flags.load,
        chaos: chaosOf(flags),
        json: flags.json,
        script: SCRIPT,
        ...(flags.rehearse !== undefined &&
          (await import('./rehearsal.ts')).rehearsalOptions(flags.rehearse, MAX_VALIDATORS)),
      });
    })
    .addCommand(nodeCommand());
}

/** @throws USAGE */
function requireDatabaseUrl(url: string): void {
  try {
    parseDatabaseUrl(url);
  } catch (error) {
    throw usageError((error as Error).message.replace('database.url', '--database-url'));
  }
}

/** @throws USAGE */
function chaosOf({ chaos: mode, seed }: Flags): ChaosChoice | undefined {
  if (mode !== undefined) return { mode, seed: seed ?? randomInt(RANDOM_SEEDS) };
  if (seed !== undefined) throw usageError('--seed requires --chaos');
  return undefined;
}

function nodeCommand(): Command {
  const command = new Command('node')
    .description('Stop, kill or start one node of the running local network')
    .examples('potoroo localnet node kill 2 --dir ./localnet');
  const actions: [NodeCommand['action'], string, string][] = [
    ['stop', 'Shut down a node gracefully and leave it stopped', 'stopped'],
    ['kill', 'Kill a node with SIGKILL and leave it stopped', 'killed'],
    ['start', 'Start a stopped node and wait until it is ready', 'started'],
  ];
  for (const [action, description, done] of actions) {
    command.addCommand(
      new Command(action)
        .description(description)
        .argument('<number>', 'node number, starting at 1', wholeNumber(1, MAX_NODE_NUMBER))
        .option('--dir <directory>', 'directory of the network', 'localnet')
        .jsonOption()
        .examples(`potoroo localnet node ${action} 2 --dir ./localnet`)
        .action(async (node: number, _flags: unknown, self: Command) => {
          // `localnet` has the same two options, and consumes those that precede the subcommand.
          const { dir, json } = self.optsWithGlobals() as { dir: string; json: boolean };
          await sendNodeCommand(localnetLayout(dir), { action, node });
          if (json) printJson({ node, [done]: true });
          else print(`node ${node} ${done}`);
        }),
    );
  }
  return command;
}

/** Commander would repeat an invalid value in its message, with any API key. @throws USAGE */
function groupByService(values: readonly string[]): Record<string, string[]> {
  const services: Record<string, string[]> = {};
  for (const value of values) {
    const [, id, url = ''] = /^([0-9A-Za-z]{4})=(.+)$/.exec(value) ?? [];
    if (id === undefined)
      throw usageError('--service expects a service id and a URL, for example 0021=http://127.0.0.1:8545.');
    if (url.startsWith('ws') || !services[id]?.includes(url)) services[id] = [...(services[id] ?? []), url];
  }
  return services;
}

function loadRate(text: string): number | 'max' {
  if (text === 'max') return text;
  const value = Number(text);
  if (!(value > 0 && value <= MAX_TPS)) {
    throw new InvalidArgumentError(`Expected a number above 0 and at most ${MAX_TPS}, or max.`);
  }
  return value;
}
