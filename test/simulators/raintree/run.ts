/** `npm run sim:raintree`: see --help, and docs/protocol/p2p.md. */
import { HELP, parseRainTreeArgs, type RainTreeArgs } from './args.ts';
import { type Method, type Summary, simulate } from './simulate.ts';

const PROGRESS_MS = 3_000;
const BASELINES = ['gossipsub', 'gossipsub_idontwant', 'direct'] as const;
const COLUMNS: readonly (keyof Summary)[] = [
  'coverage_min',
  'copies_per_node',
  'leader_copies',
  'hops_max',
  'seconds_median',
  'seconds_max',
];

const args = readArgs();
if (args) process.exitCode = run(args);

function readArgs(): RainTreeArgs | null {
  try {
    const parsed = parseRainTreeArgs(process.argv.slice(2));
    if (parsed === null) process.stdout.write(HELP);
    return parsed;
  } catch (error) {
    console.error(`${(error as Error).message}\nSee npm run sim:raintree -- --help.`);
    process.exitCode = 2;
    return null;
  }
}

/** @returns the exit code */
function run({ conditions, seeds, hasRepair, json }: RainTreeArgs): number {
  let reportedMs = performance.now();
  const measure = (method: Method): [Method, Summary] => [
    method,
    simulate(method, conditions, seeds, (seed) => {
      if (performance.now() - reportedMs < PROGRESS_MS || (json && !process.stderr.isTTY)) return;
      reportedMs = performance.now();
      console.error(`${method}: seed ${seed} of ${seeds.join('..')}`);
    }),
  ];
  const tree = measure(hasRepair ? 'tree' : 'tree_without_repair');
  const baselines = BASELINES.map(measure);
  if (json) {
    const { nodes, dead, silent, sizeBytes, uplinkMbit } = conditions;
    const given = { nodes, dead, silent, seeds, size_bytes: sizeBytes, uplink_mbit: uplinkMbit, repair: hasRepair };
    const prefixed = baselines.flatMap(([method, summary]) =>
      Object.entries(summary).map(([key, value]) => [`${method}_${key}`, value]),
    );
    console.log(JSON.stringify({ ...given, ...tree[1], ...Object.fromEntries(prefixed) }));
  } else {
    console.log(formatRow('method', COLUMNS));
    for (const [method, summary] of [tree, ...baselines]) {
      const cells = COLUMNS.map((key) => String(Number(summary[key].toFixed(4))));
      console.log(formatRow(method, cells));
    }
  }
  return tree[1].coverage_min === 1 ? 0 : 1;
}

function formatRow(name: string, cells: readonly string[]): string {
  return name.padEnd(20) + cells.map((cell, at) => cell.padStart(COLUMNS[at]!.length + 2)).join('');
}
