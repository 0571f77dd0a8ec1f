import { describeMachine, today, writeResult } from '../support/measure.ts';
import { choices, parseOptions } from '../support/options.ts';
import { canRun, measureCalls } from './calls.ts';
import { measureKeyed } from './keyed.ts';
import { KEYED_WORKLOADS } from './keyed-workloads.ts';
import { POOL_WORKLOADS } from './pool-workloads.ts';
import { measurePools } from './pools.ts';
import { WORKLOADS } from './workloads.ts';

const ALL = Object.keys({ ...WORKLOADS, ...POOL_WORKLOADS, ...KEYED_WORKLOADS });
const COMPLETE = { runs: 5, calls: 10_000, only: ALL.join() };

const flags = parseOptions({ ...COMPLETE, beside: undefined });
const chosen = choices('only', flags.only, ALL);
const calls = chosen.filter((workload) => workload in WORKLOADS && canRun(workload));
const pools = chosen.filter((workload) => workload in POOL_WORKLOADS);
const keyed = chosen.filter((workload) => workload in KEYED_WORKLOADS);
const comparisons = [
  ...(calls.length > 0 ? [measureCalls(calls, flags)] : []),
  ...(pools.length > 0 ? [measurePools(pools, flags)] : []),
  ...(keyed.length > 0 ? [measureKeyed(keyed, flags)] : []),
];

const text = `# Actor library, ${today()}

\`npm run bench -- actors --runs ${flags.runs} --calls ${flags.calls}\` on ${describeMachine()}.

${comparisons.map((comparison) => comparison.text).join('\n')}`;
const hasAll = [...calls, ...pools, ...keyed].join() === COMPLETE.only;
if (hasAll && flags.runs >= COMPLETE.runs && flags.calls >= COMPLETE.calls)
  writeResult(flags.out, 'actors', { rows: comparisons.flatMap(({ rows }) => rows) }, text);
else process.stdout.write(text);
