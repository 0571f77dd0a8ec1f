import { homeLayout } from '#config/home-layout.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { withNetwork } from '../cluster/network.ts';
import { findBuild } from '../cluster/systems.ts';
import { measureUnderLoad, type Rate } from '../cluster/under-load.ts';
import { potoroo, type System } from '../cluster/validator.ts';
import type { ValidatorUsage } from '../cluster/window.ts';
import { SATURATION_OPTIONS, Workload } from '../cluster/workload.ts';
import { ROOT } from '../support/measure.ts';

/** The first is about the highest rate at which the rows of the accounts are kept too. */
const RATES = [400, 'max'] as const;

/** The mean of two validators, with their databases. */
interface NodeCost {
  readonly cpu_us: number;
  readonly database_us: number;
  readonly memory_mb: number;
}

export interface WriteCost {
  readonly transfers_per_s: number;
  readonly off: NodeCost;
  readonly on: NodeCost;
}

export async function measureWriteCosts(accounts: number, seconds: number): Promise<WriteCost[]> {
  const workload = new Workload(accounts);
  const costs: WriteCost[] = [];
  for (const rate of RATES) costs.push(await measureWriteCost(workload, rate, seconds));
  return costs;
}

/** Every second validator of one network has `database.sql_rows`, so other activity affects both kinds alike. */
async function measureWriteCost(workload: Workload, load: Rate, seconds: number): Promise<WriteCost> {
  const plain = potoroo([findBuild(ROOT, process.execPath)]);
  const system: System = (site, all) => {
    const sql_rows = site.number % 2 === 0;
    editConfig(homeLayout(site.home), (config) => ({ ...config, database: { ...config.database, sql_rows } }));
    return plain(site, all);
  };
  const run = { workload, pending: SATURATION_OPTIONS.pending, window: { from: seconds, to: 2 * seconds } };
  const metrics = await withNetwork({ system, workload }, (network) => measureUnderLoad(network, load, run));
  const { validators, payments_per_s: rate = Number.NaN } = metrics;
  const costOf = (first: number): NodeCost => {
    const mean = (figure: (usage: ValidatorUsage) => number) =>
      (figure(validators[first]!) + figure(validators[first + 2]!)) / 2;
    return {
      cpu_us: (1e6 * mean(({ cores }) => cores)) / rate,
      database_us: (1e6 * mean(({ threads }) => databaseCores(threads))) / rate,
      memory_mb: mean(({ memory_mb }) => memory_mb),
    };
  };
  return { transfers_per_s: rate, off: costOf(0), on: costOf(1) };
}

function databaseCores(threads: ValidatorUsage['threads']): number {
  return Object.entries(threads).reduce((sum, [name, cores]) => sum + (name.startsWith('postgres') ? cores : 0), 0);
}
