import { formatBytes } from '#api/text/sizes.ts';
import type { Run } from '../record/run.ts';
import { formatValue } from './content.ts';

/** The versions, settings and machine of a run, by name. Equal setups give equal texts. */
export function describeSetup({ settings, environment, steps, crashes }: Run): Record<string, string> {
  const { machine, network, nodes } = environment;
  const measured = steps.filter(({ is_warm_up }) => !is_warm_up);
  const list = (texts: readonly string[]): string => [...new Set(texts)].join(', ') || 'none';
  const lengthOf = (chosen: typeof steps): string => list(chosen.map(({ seconds }) => `${Math.round(seconds)} s`));
  return {
    Rate: settings.is_search ? 'search' : list(measured.map(({ rate }) => formatValue(rate, 'req/s'))),
    'Step length': lengthOf(measured),
    'Warm-up': lengthOf(steps.filter(({ is_warm_up }) => is_warm_up)),
    Mix: list(
      Object.entries(settings.mix)
        .map(([kind, weight]) => `${kind}=${weight}`)
        .sort(),
    ),
    Sending: `${settings.send}, ${formatValue(settings.accounts)} accounts, seed ${settings.seed}`,
    'Highest p99 allowed': formatValue(settings.max_p99_ms, 'ms'),
    'Lowest rate allowed': formatValue(settings.min_rate, 'tx/s'),
    Shards: settings.shards === null ? 'none' : `${settings.shards.indexes.length} of ${settings.shards.count}`,
    Crashes: list(crashes.map(({ actor }) => actor)),
    Network: network.is_local ? "local, on the generator's machine" : network.id,
    Validators: formatValue(network.validators),
    Protocol: `version ${network.protocol_version}, block interval ${formatValue(network.block_interval_ms, 'ms')}`,
    'Nodes under load': `${nodes.length}, version ${list(nodes.map(({ version }) => version))}`,
    'Nodes with metrics': formatValue(measured[0]?.usage?.nodes.length ?? 0),
    Generator: `Potoroo ${environment.potoroo} on Node.js ${environment.nodejs}`,
    Machine: `${machine.cores} × ${machine.cpu}, ${formatBytes(machine.memory_bytes)}, ${machine.platform}`,
  };
}
