import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { MAX_JOBS, oneOf, range, UsageError } from '../kit/options.ts';
import type { Range } from '../kit/wide-area.ts';
import { BROKEN_RULE_NAMES, BROKEN_RULES, type BrokenRuleName } from './broken-rules.ts';
import { CHECKS } from './oracle/violation.ts';
import { type Choices, type Scenario, UPGRADE_HEIGHT } from './scenario.ts';
import { STRATEGIES, STRATEGY_NAMES } from './strategies.ts';
import { TACTIC_NAMES, TACTICS, type TacticName } from './tactics/tactics.ts';

/** The parsed arguments of `npm run sim:ledger`. */
export interface LedgerArgs extends Choices {
  /** First and last. */
  readonly seeds: Range;
  readonly rules: BrokenRuleName | null;
  readonly jobs: number;
  readonly json: boolean;
}

/** Earlier versions promise nothing against token holders. */
const FIRST_VERSION = 4;
/** A run keeps the hashes of all its transactions. */
const MAX_BLOCKS = 5_000_000;
/** A broken rule must be caught within this many seeds. */
const SEEDS_FOR_RULES = 200;

/** @returns null if help was asked for. @throws UsageError */
export function parseLedgerArgs(args: readonly string[]): LedgerArgs | null {
  const values = read(args);
  if (values.help) return null;
  if (values.seed !== undefined && values.seeds !== undefined) throw new UsageError('give --seed or --seeds, not both');
  const rules = values.rules === undefined ? null : oneOf('--rules', values.rules, BROKEN_RULE_NAMES);
  const seeds = values.seed ?? values.seeds ?? `1..${rules === null ? STRATEGY_NAMES.length : SEEDS_FOR_RULES}`;
  const strategy = values.strategy ?? (rules === null ? undefined : BROKEN_RULES[rules].shownBy);
  const [protocolVersion] = range('--protocol-version', values['protocol-version'], [FIRST_VERSION, LATEST_VERSION]);
  const upgrades =
    values.upgrade === undefined ? undefined : oneOf('--upgrade', values.upgrade, ['yes', 'no']) === 'yes';
  if (upgrades && protocolVersion === FIRST_VERSION)
    throw new UsageError('--upgrade yes needs a later --protocol-version');
  const from = values['upgrade-from'];
  return {
    seeds: range(values.seed === undefined ? '--seeds' : '--seed', seeds, [0, Number.MAX_SAFE_INTEGER]),
    strategy: strategy === undefined ? undefined : oneOf('--strategy', strategy, STRATEGY_NAMES),
    tactics: values.tactics === undefined ? undefined : tacticsNamed(values.tactics),
    blocks: values.blocks === undefined ? undefined : range('--blocks', values.blocks, [1, MAX_BLOCKS])[0],
    protocolVersion,
    upgrades,
    upgradeFrom:
      from === undefined ? undefined : range('--upgrade-from', from, [FIRST_VERSION, protocolVersion - 1])[0],
    rules,
    jobs: values.jobs === undefined ? availableParallelism() : range('--jobs', values.jobs, [1, MAX_JOBS])[0],
    json: values.json,
  };
}

function read(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        seed: { type: 'string' },
        seeds: { type: 'string' },
        strategy: { type: 'string' },
        tactics: { type: 'string' },
        blocks: { type: 'string' },
        'protocol-version': { type: 'string', default: String(LATEST_VERSION) },
        upgrade: { type: 'string' },
        'upgrade-from': { type: 'string' },
        rules: { type: 'string' },
        jobs: { type: 'string' },
        json: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function tacticsNamed(text: string): TacticName[] {
  return text === 'none' ? [] : text.split(',').map((name) => oneOf('--tactics', name, TACTIC_NAMES));
}

/** The command that reproduces a run. */
export function commandOf({
  seed,
  strategy,
  tactics,
  blocks,
  protocolVersion,
  upgrades,
  upgradeFrom,
  rules,
}: Scenario): string {
  return [
    `npm run sim:ledger -- --seed ${seed} --strategy ${strategy} --tactics ${tactics.join() || 'none'} --blocks ${blocks}`,
    `--protocol-version ${protocolVersion}`,
    protocolVersion > FIRST_VERSION && `--upgrade ${upgrades ? 'yes' : 'no'}`,
    upgrades && `--upgrade-from ${upgradeFrom}`,
    rules && `--rules ${rules}`,
  ]
    .filter(Boolean)
    .join(' ');
}

export function help(): string {
  const table = (rows: readonly (readonly [string, string])[]): string =>
    rows.map(([name, text]) => `  ${name.padEnd(23)}  ${text}`).join('\n');
  return `Runs the real ledger and leader schedule in memory, against an adversary with up to 33 % of the stake. An oracle checks
every block. Three strategies also run a node's admission, mempool, proposals and dry runs.
A seed gives the same run on every machine.

  npm run sim:ledger -- [options]

  --seed S, --seeds A..B   seeds to run (default: 1..${STRATEGY_NAMES.length}, one for each strategy; with --rules: 1..${SEEDS_FOR_RULES})
  --strategy NAME          the network and its tactics (default: chosen by the seed, or by --rules)
  --tactics LIST           comma-separated tactics, or none (default: those of the strategy)
  --blocks N               last height, up to ${MAX_BLOCKS} (default: by the strategy; higher for every seventh seed)
  --protocol-version N     from ${FIRST_VERSION} (default: ${LATEST_VERSION})
  --upgrade yes|no         begin at an earlier version, and upgrade at height ${UPGRADE_HEIGHT} (default: every fifth seed)
  --upgrade-from N         that version (default: ${FIRST_VERSION}, and 5 for every tenth seed)
  --rules NAME             run with a known bug; exits with 0 if one of the seeds catches it
  --jobs N                 number of threads (default: one per core)
  --json                   print one line with seeds, upgrades, blocks, led, epochs, transactions, failures and seconds

Exit codes: 0 no violation, 1 a violation (prints the last blocks of a smaller run, and the command that reproduces it),
2 invalid arguments, 130 interrupted by Ctrl-C (prints the results so far).

Strategies:
${table(STRATEGY_NAMES.map((name) => [name, STRATEGIES[name].summary]))}

Tactics:
${table(TACTIC_NAMES.map((name) => [name, TACTICS[name][1]]))}

Checks:
${table(Object.entries(CHECKS))}

Rules:
${table(BROKEN_RULE_NAMES.map((name) => [name, BROKEN_RULES[name].mistake]))}
`;
}
