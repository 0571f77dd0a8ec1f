import { Option } from 'commander';
import { MAX_ACCOUNTS } from '#load/generator/accounts.ts';
import { KINDS } from '#load/record/run.ts';
import { splitUrls } from '#sdk/node/node-client.ts';
import { withKeysDirectory } from '../../client/find-key.ts';
import { withNode } from '../../client/resolve-node.ts';
import { withReview } from '../../client/review/options.ts';
import { Command } from '../../command.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { DEFAULTS, type Flags, outOption, parseMix, parseShard, parseStartTime } from './options.ts';
import { refundCommand } from './refund-command.ts';
import { compareCommand, mergeCommand } from './result-commands.ts';
import { runBench } from './run.ts';

const MAX_RATE = 1_000_000;
const MAX_SECONDS = 7 * 86_400;
/** As for `localnet`. */
const MAX_VALIDATORS = 32;

export function benchCommand(): Command {
  const command = new Command('bench')
    .description('Measure the rate and latency of a network, and write a report')
    .option(
      '--rate <n>',
      `requests per second (default: ${DEFAULTS.rate}); with --search, the highest rate to try`,
      wholeNumber(1, MAX_RATE),
    )
    .addOption(
      new Option('--search', 'find the highest rate that holds --max-p99').default(false).conflicts(['shard', 'kill']),
    )
    .option(
      '--seconds <n>',
      `time to measure (default: ${DEFAULTS.seconds}, or ${DEFAULTS.searchSeconds} for each rate of a search)`,
      wholeNumber(1, MAX_SECONDS),
    )
    .option(
      '--warm-up <seconds>',
      `time under load before the measurement (default: ${DEFAULTS.warmUp}, or ${DEFAULTS.runningWarmUp} with --from)`,
      wholeNumber(1, MAX_SECONDS),
    )
    .addOption(outOption())
    .addOption(
      new Option('--mix <weights>', `weights of the kinds of request: ${KINDS.join(', ')}`)
        .argParser(parseMix)
        .default({ transfer: 1 }, 'transfer=1'),
    )
    .option('--seed <n>', 'seed for the order of the mix', wholeNumber(0, 2 ** 31), 1)
    .addOption(
      new Option('--send <how>', 'many transactions in each request, or one that waits for its commit')
        .choices(['bulk', 'wallets'])
        .default('bulk'),
    )
    .option('--accounts <n>', 'number of sending accounts (default: enough for the rate)', wholeNumber(2, MAX_ACCOUNTS))
    .option(
      '--max-p99 <ms>',
      `fail if the 99th percentile of the latency is higher (default: ${DEFAULTS.searchP99Ms} for a search)`,
      wholeNumber(1, 3_600_000),
    )
    .option('--min-rate <n>', 'fail if fewer transactions are committed per second', wholeNumber(1, MAX_RATE))
    .addOption(
      new Option('--kill <actors>', 'crash these actors during the run, separated by commas')
        .argParser((text) => text.split(','))
        .default([], 'none'),
    )
    .addOption(
      new Option('--validators <n>', 'size of the network that the run starts (default: 4)')
        .argParser(wholeNumber(1, MAX_VALIDATORS))
        .conflicts('from'),
    )
    .option('--from <key>', 'load a running network, and pay its fees with this key')
    .option('--password-file <file>', 'file with the password of that key')
    .option('--yes', 'accept the stated cost without a question', false)
    .addOption(
      new Option('--metrics <urls>', "metrics URLs of the running network's nodes, separated by commas")
        .argParser(splitUrls)
        .default([], 'those of a local network, or of --home without --node'),
    )
    .option('--referendum <id>', "the running network's referendum in which votes abstain", wholeNumber(0, 1e15))
    .option('--shard <index/count>', 'send this share of the load, as in 0/4', parseShard)
    .option('--start-at <time>', 'the time at which all shards start, as in 2027-01-31T12:00:00Z', parseStartTime);
  return withReview(withKeysDirectory(withNode(command)))
    .jsonOption('print the summary as one line of JSON')
    .notes(`
Without --from, the command starts a local network, and removes it afterwards. With --from, it states the most that the
run can cost, asks, and funds accounts of its own. It returns what they have left at the end.

It writes run.json and report.html. The exit code is 1 if a threshold is missed, an accepted transaction is lost, a
killed actor does not recover, or funds are not back yet, as after delegations. See docs/operate/benchmark.md.
`)
    .examples(
      'potoroo bench --rate 500 --seconds 30 --out my-run',
      'potoroo bench --search --max-p99 1500',
      'potoroo bench --mix transfer=80,batch=5,read=15 --send wallets --kill consensus,persistence',
      'potoroo bench --node https://a.example.org,https://b.example.org --from alice --rate 100',
    )
    .action(async (flags: Flags) => {
      process.exitCode = await runBench(flags);
    })
    .addCommand(compareCommand())
    .addCommand(mergeCommand())
    .addCommand(refundCommand());
}
