import { type Options, UsageError } from './options.ts';
import { hasPrefix, limitSeconds, type Scenario, type Size } from './scenario.ts';

export interface Job {
  readonly scenario: Scenario;
  readonly size: Size;
  readonly limitSeconds: number;
  /** It runs only if the budget allows. */
  readonly isOptional: boolean;
}

/**
 * The jobs in the order in which they start.
 * @param changes paths, the most recently changed first; null if they are unknown, which adds every scenario
 * @throws UsageError
 */
export function planJobs(table: readonly Scenario[], options: Options, changes: readonly string[] | null): Job[] {
  const selected = selectByOptions(table, options);
  const rest = table.filter((scenario) => !selected.includes(scenario));
  const added = changes === null ? rest : selectChanged(rest, changes);
  return [...selected, ...added].map((scenario) => {
    const { short, full = short } = scenario;
    const size = options.full ? { ...full, cpuSeconds: (short.cpuSeconds * full.seconds) / short.seconds } : short;
    const isOptional = !options.names.includes(scenario.name);
    if (options.args === null) return { scenario, size, limitSeconds: limitSeconds(size), isOptional };
    return { scenario, size: { ...size, args: options.args }, limitSeconds: limitSeconds(full), isOptional };
  });
}

function selectByOptions(
  table: readonly Scenario[],
  { names, all, full, changed, list }: Options,
): readonly Scenario[] {
  const named = [...new Set(names)].map((name) => {
    const scenario = table.find((row) => row.name === name);
    if (scenario) return scenario;
    throw new UsageError(`There is no scenario "${name}". Use one of: ${table.map((row) => row.name).join(', ')}.`);
  });
  if (all) return table;
  if (named.length > 0) return named;
  return changed ? [] : table.filter(({ coveredBy }) => full || list || coveredBy === undefined);
}

function selectChanged(scenarios: readonly Scenario[], changes: readonly string[]): Scenario[] {
  const ageOf = ({ when }: Scenario): number => changes.findIndex((path) => hasPrefix(path, when));
  return scenarios.filter((scenario) => ageOf(scenario) >= 0).sort((a, b) => ageOf(a) - ageOf(b));
}
