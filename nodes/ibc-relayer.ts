import type { IbcConfig } from '#config/ibc.ts';
import type { Supervisor } from '#runtime/supervision/supervisor.ts';
import { backoffGroup, childSpec } from './child-specs.ts';
import { prepareMachine } from './machine.ts';
import { createSupervisor, type ProcessContext } from './supervisor.ts';

/**
 * Starts the IBC relayer and its telemetry. Crash reports go to the directory `context.home`.
 * @param start the path of ibc.json, and the positions of the complete links that have not passed their checks
 * @throws the coded error of the actor that failed to start
 */
export async function startIbcRelayer(
  config: IbcConfig,
  start: { file: string; held: readonly number[] },
  context: ProcessContext,
): Promise<Pick<Supervisor, 'failed' | 'renewLog' | 'stop'>> {
  const { supervision, telemetry, chains, links, poll_interval_ms, max_packet_bytes } = config;
  prepareMachine(context.log);
  const relayer = childSpec(supervision, 'pocket/ibc-relayer', {
    chains,
    links,
    poll_interval_ms,
    max_packet_bytes,
    ...start,
  });
  const groups = [
    backoffGroup(config, 'ibc-relayer', [relayer]),
    backoffGroup(config, 'observation', [childSpec(supervision, 'telemetry', telemetry)]),
  ];
  const supervisor = createSupervisor(groups, config, context);
  await supervisor.start();
  return supervisor;
}
